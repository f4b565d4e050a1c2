package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.gc.ExpireStagedFile;
import io.skerry.metadata.command.gc.ExpireUpload;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.group.TrustedClock;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.inode.StagedFiles;
import io.skerry.metadata.rules.object.MultipartUploads;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/// Deletes expired multipart uploads and staged files, examining one page of each per run. Runs on
/// the leader. Not thread-safe.
public final class UnfinishedUploadExpiry {
  private final GroupReplica replica;
  private final InstantSource clock;
  private final TrustedClock trustedClock;
  private final Pages<MultipartUpload> uploads =
      new Pages<>(Table.MULTIPART_UPLOAD, MultipartUpload::key, 1_024);
  private final Pages<StagedInode> stagedFiles = new Pages<>(Table.STAGED, StagedInode::key, 256);

  /// Cycles through a table.
  private static final class Pages<R extends Row> {
    private final RowRange<R> all;
    private final Function<R, RowKey<R>> key;
    private final int size;
    private RowRange<R> remaining;

    Pages(Table table, Function<R, RowKey<R>> key, int size) {
      this.key = key;
      this.all = RowRange.all(table);
      this.size = size;
      this.remaining = all;
    }

    List<R> next(StateReader view) {
      List<R> page = view.scan(remaining, size);
      remaining = page.size() < size ? all : all.after(key.apply(page.getLast()));
      return page;
    }
  }

  public UnfinishedUploadExpiry(GroupReplica replica, InstantSource clock) {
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
    for (MultipartUpload row : replica.readApplied(uploads::next)) {
      if (MultipartUploads.isExpired(row, trusted ? OptionalLong.of(now) : OptionalLong.empty())) {
        ServiceCommands.submit(replica, new ExpireUpload(now, trusted, row.key()));
      }
    }
    long cutoff = trusted ? now - StagedFiles.RETENTION.toNanos() : Long.MIN_VALUE;
    for (StagedInode row : replica.readApplied(view -> nextExpired(view, cutoff))) {
      ServiceCommands.submit(
          replica, new ExpireStagedFile(EpochNanos.now(clock), row.key(), cutoff));
    }
  }

  private List<StagedInode> nextExpired(StateReader view, long cutoffNanos) {
    Overlay state = new Overlay(view, replica.openFiles());
    return stagedFiles.next(view).stream()
        .filter(row -> StagedFiles.isExpired(state, row, cutoffNanos))
        .toList();
  }
}
