package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.gc.ExpireUpload;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.group.TrustedClock;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.object.MultipartUploads;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Deletes expired and aborted multipart uploads, examining one page per run. Runs on the leader.
/// Not thread-safe.
public final class UploadExpiry {
  private static final int PAGE_SIZE = 1_024;
  private static final RowRange<MultipartUpload> ALL = RowRange.all(Table.MULTIPART_UPLOAD);

  private final GroupReplica replica;
  private final InstantSource clock;
  private final TrustedClock trustedClock;
  private RowRange<MultipartUpload> remaining = ALL;

  public UploadExpiry(GroupReplica replica, InstantSource clock) {
    this.replica = replica;
    this.clock = clock;
    this.trustedClock = new TrustedClock(clock, System::nanoTime);
  }

  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader()) {
      return;
    }
    long now = EpochNanos.now(clock);
    boolean trusted = trustedClock.now(replica.term()).isPresent();
    List<MultipartUpload> page = replica.readApplied(view -> view.scan(remaining, PAGE_SIZE));
    remaining = page.size() < PAGE_SIZE ? ALL : ALL.after(page.getLast().key());
    for (MultipartUpload row : page) {
      if (MultipartUploads.isExpired(row, trusted ? OptionalLong.of(now) : OptionalLong.empty())) {
        ServiceCommands.submit(replica, new ExpireUpload(now, trusted, row.key()));
      }
    }
  }
}
