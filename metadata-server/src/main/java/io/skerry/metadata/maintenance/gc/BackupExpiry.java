package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.backup.ImportBackups;
import io.skerry.metadata.command.backup.ReleaseBackup;
import io.skerry.metadata.command.backup.ReleaseRetainedChunks;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.group.TrustedClock;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.View;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Expires backups and releases the chunks retained for them. Runs on group leaders. Not
/// thread-safe.
public final class BackupExpiry {
  private static final Logger LOG = LoggerFactory.getLogger(BackupExpiry.class);

  /// Rows scanned per command, and (below) commands per run.
  private static final int PAGE_SIZE = ReleaseRetainedChunks.MAX_CHUNKS;

  private static final int MAX_STEPS = 32;

  private final GroupReplica replica;
  private final RootGroupCache rootCache;
  private final InstantSource clock;
  private final TrustedClock trustedClock;

  /// State of the retained-chunk scan, which restarts when the pins or the term change.
  private BackupPins pins = BackupPins.NONE;

  private long term = -1;
  private Optional<RowKey<RetainedChunk>> cursor = Optional.empty();
  private boolean done;

  public BackupExpiry(GroupReplica replica, RootGroupCache rootCache, InstantSource clock) {
    this.replica = replica;
    this.rootCache = rootCache;
    this.clock = clock;
    this.trustedClock = new TrustedClock(clock, System::nanoTime);
  }

  /// Releases expired backups, except for the last complete one. Root group only.
  public void expire() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader()) {
      return;
    }
    Optional<Instant> now = trustedClock.now(replica.term());
    if (now.isEmpty()) {
      return;
    }
    for (Backup backup : Backup.expired(rootCache.current().backups(), now.get().toEpochMilli())) {
      ServiceCommands.submit(replica, new ReleaseBackup(Caller.SERVICE, backup.id()));
      LOG.atInfo().addKeyValue("backup", backup.id()).log("backup expired");
    }
  }

  /// Imports changes to the root group's backup list. Data groups only.
  ///
  /// @param snapshot a snapshot whose cluster map this group has imported; otherwise a leader with
  ///   a stale view could drop pins
  public void importBackups(RootGroupSnapshot snapshot)
      throws InterruptedException, ExecutionException, TimeoutException {
    boolean due = replica.readApplied(view -> ImportBackups.isDue(view, snapshot.backups()));
    if (due && replica.isLeader()) {
      ServiceCommands.submit(
          replica,
          new ImportBackups(replica.group(), snapshot.topology().mapVersion(), snapshot.backups()));
    }
  }

  /// Turns the chunks that no backup needs into garbage. Data groups only.
  public void release() throws InterruptedException, ExecutionException, TimeoutException {
    for (int step = 0; step < MAX_STEPS && replica.isLeader(); step++) {
      List<RetainedChunk> releasable = nextReleasable();
      if (!releasable.isEmpty()) {
        release(releasable);
      }
      if (done) {
        return;
      }
    }
  }

  private void release(List<RetainedChunk> releasable)
      throws InterruptedException, ExecutionException, TimeoutException {
    boolean released = false;
    try {
      ServiceCommands.submit(replica, new ReleaseRetainedChunks(clock.millis(), releasable));
      released = true;
    } finally {
      if (!released) {
        term = -1; // restart the scan so that these chunks are not skipped
      }
    }
  }

  /// Returns the releasable chunks of the next page. Chunks retained later are needed by a current
  /// backup, so they require no rescan.
  private List<RetainedChunk> nextReleasable() {
    try (View view = replica.appliedView()) {
      BackupPins currentPins = view.get(BackupPins.singletonKey()).orElse(BackupPins.NONE);
      if (!currentPins.equals(pins) || replica.term() != term) {
        pins = currentPins;
        term = replica.term();
        cursor = Optional.empty();
        done = false;
      }
      if (done) {
        return List.of();
      }
      RowRange<RetainedChunk> all = RetainedChunk.since(RetainedChunk.FOR_READERS + 1);
      List<RetainedChunk> page = view.scan(cursor.map(all::after).orElse(all), PAGE_SIZE);
      done = page.size() < PAGE_SIZE;
      if (!page.isEmpty()) {
        cursor = Optional.of(currentPins.skipRetained(page.getLast()));
      }
      return page.stream().filter(retained -> !currentPins.retains(retained)).toList();
    }
  }
}
