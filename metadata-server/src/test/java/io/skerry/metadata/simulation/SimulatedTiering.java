package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.backup.ReleaseRetainedChunks;
import io.skerry.metadata.command.tiering.AbandonPack;
import io.skerry.metadata.command.tiering.BeginPack;
import io.skerry.metadata.command.tiering.CommitPack;
import io.skerry.metadata.command.tiering.EvictChunks;
import io.skerry.metadata.command.tiering.ForgetPacks;
import io.skerry.metadata.command.tiering.RecallChunks;
import io.skerry.metadata.command.tiering.RecordPackRepair;
import io.skerry.metadata.command.tiering.ReleasePack;
import io.skerry.metadata.command.tiering.RestoreReplicas;
import io.skerry.metadata.command.tiering.SuspectPacks;
import io.skerry.metadata.maintenance.tiering.PackCollector;
import io.skerry.metadata.maintenance.tiering.PackJob;
import io.skerry.metadata.maintenance.tiering.PackListing;
import io.skerry.metadata.maintenance.tiering.PackScheduler;
import io.skerry.metadata.maintenance.tiering.ReplicaRestorer;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackRange;
import io.skerry.store.ObjectSummary;
import io.skerry.store.StoreKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/// Two external stores, and a worker and a leader that use the real schedulers. Uploads fail,
/// arrive late and overlap with other changes; objects get corrupted; the policy changes. None of
/// this may lose a chunk (P6), and in the end no object may remain.
final class SimulatedTiering {
  /// The commands that a long run must submit.
  static final Set<Class<?>> COMMANDS =
      Set.of(
          BeginPack.class,
          CommitPack.class,
          AbandonPack.class,
          SuspectPacks.class,
          RecordPackRepair.class,
          EvictChunks.class,
          RecallChunks.class,
          RestoreReplicas.class,
          ReleasePack.class,
          ForgetPacks.class,
          ReleaseRetainedChunks.class);

  private static final List<ExternalStore> STORES =
      List.of(
          new ExternalStore(1, "one", "file:/one", "", "", "", false),
          new ExternalStore(2, "two", "file:/two", "", "", "", false));

  private static final String WORKER = "worker/w3";
  private static final long STEP_MILLIS = 2_000;

  private final Random random;
  private final MetadataFixture fixture;
  private final Function<Command, Outcome> service;
  private final Set<ChunkId> deleted;

  /// By pack.
  private final NavigableMap<ChunkId, StoredObject> objects = new TreeMap<>();

  /// Uploads that their workers gave up on, and that may still arrive.
  private final Map<ChunkId, StoredObject> stalled = new TreeMap<>();

  private final Set<ChunkId> corrupt = new TreeSet<>();
  private final Set<Class<?>> submitted = new HashSet<>();
  private final PackCollector collector = new PackCollector();
  private final ReplicaRestorer restorer = new ReplicaRestorer();
  private PackScheduler scheduler = new PackScheduler();
  private Optional<PackScheduler.Assignment> running = Optional.empty();
  private long skewMillis;

  private record StoredObject(int store, Pack.Content content, List<CommitPack.Entry> entries) {}

  /// @param service executes and commits a command
  /// @param deleted the IDs that are no longer in use; packs and recalls change it
  SimulatedTiering(
      Random random,
      MetadataFixture fixture,
      Function<Command, Outcome> service,
      Set<ChunkId> deleted) {
    this.random = random;
    this.fixture = fixture;
    this.service = service;
    this.deleted = deleted;
  }

  /// Returns the kinds of command that were submitted.
  Set<Class<?>> submitted() {
    return submitted;
  }

  void step() {
    skewMillis += STEP_MILLIS;
    switch (random.nextInt(150)) {
      case 0, 1 -> changePolicy();
      case 2 -> scheduler = new PackScheduler(); // a new leader
      case 3, 4 -> skewMillis += ReleasePack.VERIFIED_FOR.toMillis();
      case 5, 6, 7, 8 -> corruptObject();
      case 9 -> recall();
      case 10 -> listStores();
      default -> {
        if (random.nextBoolean()) {
          work(random.nextInt(8) == 0);
        }
        if (random.nextInt(5) == 0) {
          lead();
        }
      }
    }
  }

  private long now() {
    return fixture.nowMillis() + skewMillis;
  }

  private MemoryStore rows() {
    return fixture.store();
  }

  private Outcome run(Command command) {
    submitted.add(command.getClass());
    return service.apply(command);
  }

  private void changePolicy() {
    ExternalStore store = STORES.get(random.nextInt(STORES.size()));
    Optional<Duration> keepLocal = Optional.of(Duration.ZERO).filter(_ -> random.nextInt(4) != 0);
    setPolicy(
        Optional.of(new Namespace.Tiering(store.id(), store.name(), keepLocal))
            .filter(_ -> random.nextInt(5) != 0));
  }

  private void setPolicy(Optional<Namespace.Tiering> tiering) {
    change(state -> STORES.forEach(state::put));
    change(state ->
        state.put(
            state
                .get(Namespace.key(MetadataFixture.NAMESPACE))
                .orElseThrow()
                .withTiering(tiering)));
  }

  private void change(Consumer<Overlay> change) {
    var _ =
        service.apply(state -> {
          change.accept(state);
          return Outcome.done();
        });
  }

  private void recall() {
    run(
        new RecallChunks(
            now(),
            rows().all(Chunk.class).stream()
                .filter(_ -> random.nextBoolean())
                .map(Chunk::id)
                .toList()));
  }

  /// Corrupts an old pack whose chunks are all on storage nodes, so that no loss is excusable.
  private void corruptObject() {
    rows().all(Pack.class).stream()
        .filter(pack ->
            pack.isInUse() && now() - pack.sinceMillis() > ReleasePack.VERIFIED_FOR.toMillis())
        .filter(pack -> StoredCopies.chunksIn(rows(), pack.id()).stream().allMatch(this::isOnNodes))
        .findFirst()
        .ifPresent(pack -> corrupt.add(pack.id()));
  }

  /// Takes a job, or ends the one in progress.
  private void work(boolean fail) {
    if (running.isEmpty()) {
      boolean _ = scheduler.hasWork(rows(), STORES, now());
      scheduler.drainAbandoned().forEach(pack -> run(new AbandonPack(now(), pack)));
      running =
          scheduler.take(
              WORKER,
              job ->
                  ((Outcome.Done) run(new BeginPack(now(), job.namespace(), job.store())))
                      .chunks()
                      .getFirst(),
              now());
      return;
    }
    PackScheduler.Assignment task = running.get();
    running = Optional.empty();
    boolean leased = scheduler.renew(WORKER, task.pack(), now()).isPresent();
    if (fail || !leased) {
      if (task.job() instanceof PackJob.Write write) {
        (random.nextBoolean() ? objects : stalled).put(task.pack(), assemble(write));
      }
      scheduler.fail(task.pack(), now());
      return;
    }
    run(execute(task));
    scheduler.complete(task.pack(), List.of(), now());
  }

  private Command execute(PackScheduler.Assignment task) {
    ChunkId id = task.pack();
    return switch (task.job()) {
      case PackJob.Write write -> {
        StoredObject object = assemble(write);
        objects.put(id, object);
        yield new CommitPack(now(), id, object.content(), object.entries());
      }
      case PackJob.Check _ ->
          corrupt.contains(id) ? new SuspectPacks(now(), List.of(id)) : new EvictChunks(now(), id);
      case PackJob.Repair(Pack pack) -> {
        if (random.nextBoolean()) {
          corrupt.remove(id);
        }
        List<ChunkId> all = StoredCopies.chunksIn(rows(), id).stream().map(Chunk::id).toList();
        yield new RecordPackRepair(
            now(), id, pack.content(), corrupt.contains(id) ? all : List.of());
      }
    };
  }

  private StoredObject assemble(PackJob.Write job) {
    List<CommitPack.Entry> entries = new ArrayList<>();
    int offset = 0;
    for (ChunkId chunk : job.chunks()) {
      int length = rows().get(Chunk.key(chunk)).map(Chunk::length).orElse(1);
      entries.add(new CommitPack.Entry(chunk, offset, length));
      offset += length;
    }
    return new StoredObject(job.store(), new Pack.Content(offset, "md5", "tag"), entries);
  }

  /// Runs the leader's background tasks, and lets storage nodes fetch some missing replicas.
  private void lead() {
    restorer
        .next(rows(), now())
        .ifPresent(command -> ((Outcome.Done) run(command)).chunks().forEach(deleted::remove));
    List<MissingReplica> fetched =
        rows().all(MissingReplica.class).stream().filter(_ -> random.nextBoolean()).toList();
    change(state -> fetched.forEach(row -> state.delete(row.key())));
    collector.releaseUnread(rows(), _ -> random.nextBoolean(), now()).ifPresent(this::run);
    PackCollector.Step step = collector.next(rows(), _ -> false, now(), STEP_MILLIS);
    step.commands().forEach(this::run);
    for (Pack pack : step.deletable()) {
      objects.remove(pack.id());
      run(new ForgetPacks(List.of(pack.id())));
      deleted.add(pack.id());
    }
  }

  private void listStores() {
    objects.putAll(stalled);
    stalled.clear();
    for (ExternalStore store : STORES) {
      List<ObjectSummary> listing =
          objects.entrySet().stream()
              .filter(it -> it.getValue().store() == store.id())
              .map(it ->
                  new ObjectSummary(
                      StoreKeys.pack(it.getKey()), it.getValue().content().bytes(), ""))
              .toList();
      PackListing page = PackListing.of(rows(), 1, store.id(), "", listing);
      assertEquals(List.of(), page.suspects());
      page.orphans().forEach(objects::remove);
    }
  }

  private boolean isOnNodes(Chunk chunk) {
    return !StoredCopies.isOnlyInStores(rows(), chunk);
  }

  /// Returns whether a store has this entry, even if the simulation has corrupted it.
  boolean holds(ChunkId chunk, PackRange range) {
    StoredObject object = objects.get(range.pack());
    return object != null
        && object.store() == range.store()
        && object.entries().contains(new CommitPack.Entry(chunk, range.offset(), range.length()));
  }

  void check() {
    for (Chunk chunk : rows().all(Chunk.class)) {
      assertTrue(
          chunk.copies().stream().allMatch(it -> holds(chunk.id(), it.range())),
          () -> "a copy of " + chunk + " was deleted");
      assertTrue(
          isOnNodes(chunk)
              || chunk.intactCopies().stream().anyMatch(it -> !corrupt.contains(it.pack())),
          () -> chunk + " was lost");
    }
  }

  /// Turns tiering off, after all backups have been released. Everything must return to the nodes.
  ///
  /// @param collectGarbage has storage nodes confirm their deletions
  void finish(Runnable collectGarbage) {
    setPolicy(Optional.empty());
    for (int i = 0; running.isPresent() || !rows().all(Pack.class).isEmpty(); i++) {
      assertTrue(i < 200, () -> "packs remain: " + rows().all(Pack.class));
      skewMillis += PackScheduler.LEASE.toMillis();
      collectGarbage.run();
      work(false);
      lead();
      check();
    }
    listStores();
    assertEquals(Map.of(), objects);
  }
}
