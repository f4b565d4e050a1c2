package io.skerry.metadata.backup;

import io.skerry.metadata.command.backup.RecordBackupCheck;
import io.skerry.metadata.command.rollback.RecordLostBackup;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.StateReader;
import io.skerry.store.StoreKeys.BackupKey;
import io.skerry.store.StoreRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the metadata objects of released backups from the external stores, and notices retained
/// backups that have vanished, and those that a rollback has made unknown. Runs on the root group
/// leader. Packs are deleted by their data groups. Not thread-safe.
final class StoreBackupPruner {
  private static final Logger LOG = LoggerFactory.getLogger(StoreBackupPruner.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(30);
  private static final Duration INTERVAL = Duration.ofMinutes(5);
  private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(5);

  private final GroupReplica root;
  private final StoreRegistry stores;
  private final InstantSource clock;
  private final Map<Integer, Attempt> attempts = new HashMap<>();

  private record Attempt(Retained retained, long term, boolean succeeded, long atNanos) {}

  /// The backups of one store. The components may be stale if they come from the same state.
  ///
  /// @param lastId the highest backup ID issued
  /// @param paused whether a rollback has not been acknowledged yet
  record Retained(ClusterIdentity cluster, List<Backup> backups, long lastId, boolean paused) {
    static Retained in(StateReader root, int store) {
      return new Retained(
          root.clusterIdentity(),
          root.scanAll(Backup.all()).stream().filter(it -> it.store() == store).toList(),
          root.counter(Counter.Kind.BACKUP, 0),
          root.rollback().pausesGarbageCollection());
    }

    /// The backups of earlier incarnations are obsolete only once a restore has been finalized.
    boolean isObsolete(BackupKey key) {
      boolean ours =
          key.incarnation() == cluster.incarnation()
              ? key.id() <= lastId
              : key.incarnation() < cluster.incarnation()
                  && cluster.orphanPolicy() == ClusterIdentity.OrphanPolicy.DELETE;
      return ours && !paused && backups.stream().map(StoredBackups::keyOf).noneMatch(key::equals);
    }

    Set<BackupKey> complete() {
      return backups.stream()
          .filter(Backup::complete)
          .map(StoredBackups::keyOf)
          .collect(Collectors.toSet());
    }
  }

  StoreBackupPruner(GroupReplica root, StoreRegistry stores, InstantSource clock) {
    this.root = root;
    this.stores = stores;
    this.clock = clock;
  }

  /// Prunes the stores whose list of backups has changed, or was last checked long ago.
  void prune() throws InterruptedException, ExecutionException, TimeoutException {
    if (!root.isLeader()) {
      return;
    }
    for (ExternalStore store : root.readApplied(view -> view.scanAll(ExternalStore.all()))) {
      Retained retained = root.readApplied(view -> Retained.in(view, store.id()));
      if (!store.removed() && isDue(store, retained)) {
        boolean succeeded = prune(store, retained);
        attempts.put(store.id(), new Attempt(retained, root.term(), succeeded, System.nanoTime()));
      }
    }
  }

  private boolean isDue(ExternalStore store, Retained retained) {
    if (retained.lastId() == 0
        || retained.cluster().orphanPolicy() == ClusterIdentity.OrphanPolicy.RETAIN) {
      return false;
    }
    Attempt last = attempts.get(store.id());
    if (last == null) {
      return true;
    }
    return last.succeeded()
        ? !last.retained().equals(retained)
            || last.term() != root.term()
            || (!retained.backups().isEmpty()
                && System.nanoTime() - last.atNanos() > INTERVAL.toNanos())
        : System.nanoTime() - last.atNanos() > RETRY_DELAY.toNanos();
  }

  private boolean prune(ExternalStore store, Retained retained)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      StoredBackups stored = new StoredBackups(stores.forWriting(store.id()));
      List<BackupKey> present = stored.list();
      for (Backup backup : retained.backups()) {
        if (backup.phase() == Backup.Phase.COMPLETE
            && !present.contains(StoredBackups.keyOf(backup))) {
          ServiceCommands.submit(root, new RecordBackupCheck(backup.id(), /* damaged= */ true));
        }
      }
      if (!recordLostBackups(store.id(), stored, present)) {
        stored.prune(retained::isObsolete, retained.complete());
      }
      return true;
    } catch (IOException e) {
      // The registry logs and reports the failures of a store.
      LOG.atDebug().setCause(e).addKeyValue("store", store.name()).log("backups were not pruned");
      return false;
    }
  }

  /// Records a rollback if a store has backups of a history that this cluster has lost, so that
  /// they are neither pruned nor replaced. An unfinished backup with the ID of one of them is
  /// released.
  ///
  /// @param present the backups in the store
  /// @return whether anything was recorded
  boolean recordLostBackups(int store, StoredBackups stored, List<BackupKey> present)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    Retained retained = root.readApplied(view -> Retained.in(view, store));
    boolean recorded = false;
    for (BackupKey key : present.reversed()) {
      if (key.incarnation() == retained.cluster().incarnation()
          && !retained.complete().contains(key)) {
        try {
          recorded |= recordIfLost(store, stored.manifest(key));
        } catch (InvalidBackupException e) {
          LOG.atDebug().setCause(e).log("a backup that cannot be restored is not protected");
        }
      }
    }
    return recorded;
  }

  private boolean recordIfLost(int store, BackupManifest manifest)
      throws InterruptedException, ExecutionException, TimeoutException {
    var command =
        new RecordLostBackup(clock.millis(), store, manifest.key().id(), manifest.createdMillis());
    if (root.includes(manifest.position()).get(QUORUM_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        || !root.readApplied(command::isNew)) {
      return false;
    }
    ServiceCommands.submit(root, command);
    return true;
  }
}
