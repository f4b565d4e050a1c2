package io.skerry.metadata.backup;

import io.skerry.metadata.command.backup.CompleteStoreBackup;
import io.skerry.metadata.command.backup.SetBackupPhase;
import io.skerry.metadata.fsck.ChunkAvailability;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.TierIndex;
import io.skerry.metadata.model.chunk.TierTotal;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.query.StoreBacklog;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.View;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.types.ChunkId;
import io.skerry.store.ObjectStore;
import io.skerry.store.StoreRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out backups to external stores on the root group leader (ADR 0048).
///
/// While a backup is uploading, workers copy the existing chunks to its store. The runner then has
/// all chunks retained, opens a view of each metadata group, waits for the chunks that were written
/// in the meantime, and writes the rows. After a failure, the backup returns to uploading and is
/// retried until it completes or is released.
///
/// [#step] blocks and must not run concurrently with itself. Any thread may call the other methods.
public final class StoreBackupRunner {
  private static final Logger LOG = LoggerFactory.getLogger(StoreBackupRunner.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /// How long a scan waits for one chunk before the backup returns to uploading.
  private static final Duration CHUNK_TIMEOUT = Duration.ofMinutes(1);

  private static final int PAGE_SIZE = 1_000;

  private final LocalGroups groups;
  private final StoreRegistry stores;
  private final BackupScheduler.Source source;
  private final UploadObstacles obstacles;
  private final InstantSource clock;
  private final StoreBackupPruner pruner;
  private final Map<Long, StoreBackupProgress> progress = new ConcurrentHashMap<>();

  public StoreBackupRunner(
      LocalGroups groups,
      StoreRegistry stores,
      BackupScheduler.Source source,
      UploadObstacles obstacles,
      InstantSource clock) {
    this.groups = groups;
    this.stores = stores;
    this.source = source;
    this.obstacles = obstacles;
    this.clock = clock;
    this.pruner = new StoreBackupPruner(groups.root(), stores, clock);
  }

  /// Returns the chunks of all data groups that a store lacks.
  public static StoreBacklog backlog(LocalGroups groups, int store) {
    List<StoreBacklog> all =
        groups.data().stream()
            .map(group -> group.readApplied(view -> StoreBacklog.of(view, store, _ -> true)))
            .toList();
    return new StoreBacklog(
        all.stream().mapToLong(StoreBacklog::chunks).sum(),
        all.stream().mapToLong(StoreBacklog::bytes).sum(),
        all.stream().flatMapToLong(it -> it.oldestMillis().stream()).min());
  }

  /// Works on the unfinished backups until none is left, and deletes the objects of released ones.
  /// One thread does both, so that a backup is never pruned while it is being written.
  public void step() throws InterruptedException, ExecutionException, TimeoutException {
    while (true) {
      pruner.prune();
      List<Backup> unfinished = unfinished();
      progress.keySet().retainAll(unfinished.stream().map(Backup::id).toList());
      if (unfinished.isEmpty()) {
        return;
      }
      for (Backup backup : unfinished) {
        attempt(backup, progress.computeIfAbsent(backup.id(), _ -> new StoreBackupProgress()));
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  /// Returns why an unfinished backup is making no progress.
  public Optional<String> problem(Backup backup) {
    return Optional.ofNullable(progress.get(backup.id()))
        .flatMap(it ->
            it.failure()
                .or(() -> it.isUploading() ? obstacles.find(backup.store()) : Optional.empty())
                .or(it::stall));
  }

  /// Reports a scheduled backup that is making no progress.
  public Optional<HealthProblem> scheduleProblem() {
    return unfinished().stream()
        .filter(Backup::isStartedBySchedule)
        .flatMap(backup -> problem(backup).stream())
        .findFirst()
        .map(reason -> BackupScheduler.storeProblem("cannot finish: " + reason));
  }

  /// Returns the backups that this server has to finish.
  private List<Backup> unfinished() {
    return groups.root().isLeader()
        ? groups.root().readApplied(view -> view.scanAll(Backup.all())).stream()
            .filter(Backup::isUnfinishedInStore)
            .toList()
        : List.of();
  }

  private Optional<Backup> unfinished(long id) {
    return unfinished().stream().filter(it -> it.id() == id).findFirst();
  }

  private void attempt(Backup backup, StoreBackupProgress state)
      throws InterruptedException, ExecutionException, TimeoutException {
    state.extendTo(backup.createdAtMillis());
    try {
      if (!state.isBackingOff()) {
        ObjectStore target = stores.forWriting(backup.store());
        if (state.observe(backlog(groups, backup.store()).chunks(), oldest(backup.store()))) {
          for (GroupReplica group : groups.data()) {
            requirePacks(group, backup.store(), new ListedPacks(target));
          }
          StoredBackups stored = new StoredBackups(target);
          pruner.recordLostBackups(backup.store(), stored, stored.list());
          setPhase(backup.id(), Backup.Phase.SCANNING);
          scan(backup.id(), stored, state);
        }
      }
    } catch (IOException | ExecutionException | TimeoutException | RuntimeException e) {
      String reason = BackupScheduler.reason(e);
      if (!state.failure().equals(Optional.of(reason))) {
        LOG.atWarn().setCause(e).addKeyValue("backup", backup.id()).log("backup failed; retrying");
      }
      state.recordFailure(reason);
    }
    setPhase(backup.id(), Backup.Phase.UPLOADING);
  }

  /// Returns the oldest chunk that a backup to the store has to wait for.
  private Optional<StoreBackupProgress.Awaited> oldest(int store) {
    List<StoreBackupProgress.Awaited> candidates = new ArrayList<>();
    for (GroupReplica group : groups.data()) {
      try (View view = group.appliedView()) {
        for (TierTotal tier : StoreBacklog.tiers(view, store)) {
          firstAwaited(view, tier, store)
              .map(chunk ->
                  new StoreBackupProgress.Awaited(
                      chunk.committedAtMillis(), ChunkAvailability.awaitedNodes(view, chunk)))
              .ifPresent(candidates::add);
        }
      }
    }
    return candidates.stream().min(Comparator.comparingLong(it -> it.committedAtMillis()));
  }

  private static Optional<Chunk> firstAwaited(View view, TierTotal tier, int store) {
    List<TierIndex> next = view.scan(tier.entries(), 1);
    while (!next.isEmpty()) {
      Chunk chunk = view.get(Chunk.key(next.getFirst().chunk())).orElseThrow();
      if (CopiedView.awaitsCopy(view, chunk, store)) {
        return Optional.of(chunk);
      }
      next = view.scan(tier.entries().after(next.getFirst().key()), 1);
    }
    return Optional.empty();
  }

  /// Keeps a backup from relying on packs that have vanished, as when a disk was replaced. The data
  /// group finds them too, and has them repaired or recorded as damaged.
  private static void requirePacks(GroupReplica group, int store, ListedPacks listed)
      throws IOException {
    List<Pack> page = group.readApplied(view -> view.scan(Pack.all(), PAGE_SIZE));
    while (!page.isEmpty()) {
      for (Pack pack : page) {
        if (pack.store() == store
            && pack.isInUse()
            && pack.state() != Pack.State.DAMAGED
            && !listed.contains(pack)) {
          throw new IOException(
              "data that was uploaded earlier is missing from the store, and must be"
                  + " repaired by a worker first");
        }
      }
      RowRange<Pack> rest = Pack.all().after(page.getLast().key());
      page = group.readApplied(view -> view.scan(rest, PAGE_SIZE));
    }
  }

  private void setPhase(long id, Backup.Phase phase)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (unfinished(id).filter(it -> it.phase() != phase).isPresent()) {
      ServiceCommands.submit(groups.root(), new SetBackupPhase(id, phase));
    }
  }

  private void scan(long id, StoredBackups target, StoreBackupProgress state)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    // Read the row again: until its phase changed, another request could join the backup.
    Optional<Backup> backup = unfinished(id);
    if (backup.isEmpty()) {
      return;
    }
    try (BackupScan scan = source.open(backup.get())) {
      long openedMillis = clock.millis();
      for (BackupScan.Source group : scan.sources()) {
        if (!awaitCopies(backup.get(), group)) {
          state.extendTo(openedMillis);
          return;
        }
      }
      int store = backup.get().store();
      scan.arrangeForStore(
          group -> new CopiedView(group.rows(), replica(group).appliedView(), store));
      target.write(scan, () -> unfinished(id).isPresent());
    }
    ServiceCommands.submit(groups.root(), new CompleteStoreBackup(clock.millis(), id));
    LOG.atInfo().addKeyValue("backup", id).log("backup to store complete");
  }

  /// Waits until the store has the chunks of a view. Returns false if that takes too long.
  private boolean awaitCopies(Backup backup, BackupScan.Source group) throws InterruptedException {
    for (TierTotal tier : StoreBacklog.tiers(group.rows(), backup.store())) {
      List<TierIndex> page = group.rows().scan(tier.entries(), PAGE_SIZE);
      while (!page.isEmpty()) {
        for (TierIndex entry : page) {
          if (!awaitCopy(backup, replica(group), entry.chunk())) {
            return false;
          }
        }
        page = group.rows().scan(tier.entries().after(page.getLast().key()), PAGE_SIZE);
      }
    }
    return true;
  }

  private boolean awaitCopy(Backup backup, GroupReplica replica, ChunkId id)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    while (true) {
      Optional<Boolean> awaited =
          replica.readApplied(view ->
              view.get(Chunk.key(id))
                  .map(chunk -> CopiedView.awaitsCopy(view, chunk, backup.store())));
      if (awaited.equals(Optional.of(false))) {
        return true;
      }
      if (awaited.isEmpty()
          || System.nanoTime() - startNanos > CHUNK_TIMEOUT.toNanos()
          || unfinished(backup.id()).isEmpty()) {
        return false;
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private GroupReplica replica(BackupScan.Source group) {
    return groups.group(group.identity().group()).orElseThrow();
  }
}
