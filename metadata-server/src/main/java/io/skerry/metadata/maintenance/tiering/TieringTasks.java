package io.skerry.metadata.maintenance.tiering;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.rollback.RecordStoreRollback;
import io.skerry.metadata.command.tiering.ForgetPacks;
import io.skerry.metadata.command.tiering.SuspectPacks;
import io.skerry.metadata.coordination.OpenFileTable;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.View;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.types.ChunkId;
import io.skerry.store.ObjectStore;
import io.skerry.store.ObjectSummary;
import io.skerry.store.StoreKeys;
import io.skerry.store.StoreRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The tiering work that the leader of a data group does itself. Each method must not run
/// concurrently with itself.
public final class TieringTasks {
  private static final Logger LOG = LoggerFactory.getLogger(TieringTasks.class);
  private static final Duration LISTING_INTERVAL = Duration.ofDays(1);

  private static final Duration LISTING_RETRY = Duration.ofSeconds(10);

  /// Delay of a listing after the deletion of a pack that was never committed, whose upload may
  /// still arrive.
  private static final Duration LATE_UPLOAD = Duration.ofMinutes(2);

  private static final Parallel DELETIONS = new Parallel(8);

  private final GroupReplica replica;
  private final RootGroupCache rootCache;
  private final StoreRegistry stores;
  private final InstantSource clock;
  private final ReplicaRestorer restorer = new ReplicaRestorer();
  private final PackCollector collector = new PackCollector();
  private final Map<Integer, Listing> listings = new HashMap<>();

  /// The newest backup for which each store's listing was started.
  private final Map<Integer, Long> listedForBackup = new HashMap<>();

  /// The position and the time of a store's next page.
  private record Listing(String afterKey, long dueNanos) {
    static Listing in(Duration delay, String afterKey) {
      return new Listing(afterKey, System.nanoTime() + delay.toNanos());
    }
  }

  public TieringTasks(
      GroupReplica replica, RootGroupCache rootCache, StoreRegistry stores, InstantSource clock) {
    this.replica = replica;
    this.rootCache = rootCache;
    this.stores = stores;
    this.clock = clock;
  }

  /// Assigns the next external chunks that belong on storage nodes to placement groups.
  public void restoreReplicas() throws InterruptedException, ExecutionException, TimeoutException {
    if (replica.isLeader()) {
      submit(replica.readApplied(view -> restorer.next(view, clock.millis())).stream().toList());
    }
  }

  /// Releases unneeded copies, and deletes retired packs and orphans. Blocks on the stores. A
  /// restored cluster does nothing until the restore is finalized.
  public void collect() throws InterruptedException, ExecutionException, TimeoutException {
    RootGroupSnapshot root = rootCache.current();
    if (!replica.isLeader() || root.isRestorePending()) {
      return;
    }
    OpenFileTable readers = replica.openFiles();
    submit(
        replica
            .readApplied(
                view -> collector.releaseUnread(view, readers::isChunkLeased, clock.millis()))
            .stream()
            .toList());
    IntPredicate removed = id -> root.store(id).filter(ExternalStore::removed).isPresent();
    PackCollector.Step step =
        replica.readApplied(
            view -> collector.next(view, removed, clock.millis(), readers.ttlMillis()));
    submit(step.commands());
    for (ExternalStore store : root.stores()) {
      if (stores.info(store.id()).isEmpty()) {
        continue;
      }
      try {
        delete(
            store.id(), step.deletable().stream().filter(it -> it.store() == store.id()).toList());
        list(store.id());
      } catch (IOException e) {
        // The registry reports the failure in health, and a later step tries again.
        LOG.atDebug().setCause(e).log("cannot delete packs");
      }
    }
  }

  private void delete(int store, List<Pack> packs)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    if (packs.isEmpty()) {
      return;
    }
    List<ChunkId> ids = packs.stream().map(Pack::id).toList();
    deleteObjects(store, ids);
    submit(List.of(new ForgetPacks(ids)));
    if (packs.stream().anyMatch(pack -> pack.content().equals(Pack.Content.NONE))) {
      Listing soon = Listing.in(LATE_UPLOAD, "");
      listings.merge(
          store, soon, (planned, _) -> planned.dueNanos() - soon.dueNanos() < 0 ? planned : soon);
    }
  }

  private void deleteObjects(int store, List<ChunkId> packs) throws IOException {
    ObjectStore objects = stores.forWriting(store);
    DELETIONS.forEach(packs, id -> objects.delete(StoreKeys.pack(id)));
  }

  private void list(int store)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    // A backup does not finish while packs are missing, so it must not wait for the daily listing.
    OptionalLong backup =
        replica.readApplied(view -> StoredCopies.pins(view).uploading()).stream()
            .filter(pin -> pin.store() == store)
            .mapToLong(BackupPins.Pin::backup)
            .max();
    if (backup.isPresent() && backup.getAsLong() > listedForBackup.getOrDefault(store, 0L)) {
      listedForBackup.put(store, backup.getAsLong());
      listings.remove(store);
    }
    Listing listing = listings.getOrDefault(store, Listing.in(Duration.ZERO, ""));
    if (System.nanoTime() - listing.dueNanos() < 0) {
      return;
    }
    listings.put(store, Listing.in(LISTING_RETRY, listing.afterKey()));
    PackListing page;
    try (View view = replica.appliedView()) {
      List<ObjectSummary> objects =
          stores
              .forWriting(store)
              .list(StoreKeys.packs(), listing.afterKey(), PackListing.PAGE_SIZE);
      page = PackListing.of(view, replica.group(), store, listing.afterKey(), objects);
    }
    if (!page.suspects().isEmpty()) {
      submit(List.of(new SuspectPacks(clock.millis(), page.suspects())));
    }
    if (page.rollbackMillis() > rootCache.current().rollback().acknowledgedMillis()) {
      // These packs may be all that is left of the lost changes, as part of a complete backup.
      submit(List.of(new RecordStoreRollback(page.rollbackMillis())));
      return;
    }
    if (!page.orphans().isEmpty()) {
      deleteObjects(store, page.orphans());
      LOG.atInfo()
          .addKeyValue("store", store)
          .addKeyValue("objects", page.orphans().size())
          .log("orphaned packs deleted");
    }
    listings.put(
        store,
        page.resumeAfter()
            .map(key -> Listing.in(Duration.ZERO, key))
            .orElse(Listing.in(backup.isPresent() ? LISTING_RETRY : LISTING_INTERVAL, "")));
  }

  private void submit(List<? extends Command> commands)
      throws InterruptedException, ExecutionException, TimeoutException {
    for (Command command : commands) {
      ServiceCommands.submit(replica, command);
    }
  }
}
