package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.gc.ExpireStagedFile;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.group.TrustedClock;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.inode.StagedFiles;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Deletes expired staged files, examining one page per run. Runs on the leader. Not thread-safe.
public final class StagedFileExpiry {
  private static final int PAGE_SIZE = 256;
  private static final RowRange<StagedInode> ALL = RowRange.all(Table.STAGED);

  private final GroupReplica replica;
  private final InstantSource clock;
  private final TrustedClock trustedClock;
  private RowRange<StagedInode> remaining = ALL;

  public StagedFileExpiry(GroupReplica replica, InstantSource clock) {
    this.replica = replica;
    this.clock = clock;
    this.trustedClock = new TrustedClock(clock, System::nanoTime);
  }

  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader()) {
      return;
    }
    long now = EpochNanos.now(clock);
    long cutoff =
        trustedClock.now(replica.term()).isPresent()
            ? now - StagedFiles.RETENTION.toNanos()
            : Long.MIN_VALUE;
    for (StagedInode row : replica.readApplied(view -> nextExpired(view, cutoff))) {
      ServiceCommands.submit(
          replica, new ExpireStagedFile(EpochNanos.now(clock), row.key(), cutoff));
    }
  }

  private List<StagedInode> nextExpired(StateReader view, long cutoffNanos) {
    List<StagedInode> page = view.scan(remaining, PAGE_SIZE);
    remaining = page.size() < PAGE_SIZE ? ALL : ALL.after(page.getLast().key());
    Overlay state = new Overlay(view, replica.openFiles());
    return page.stream().filter(row -> StagedFiles.isExpired(state, row, cutoffNanos)).toList();
  }
}
