package io.skerry.metadata.maintenance.tiering;

import io.skerry.metadata.command.tiering.EvictChunks;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PackUsage;
import io.skerry.metadata.model.chunk.PackedChunk;
import io.skerry.metadata.model.chunk.TierIndex;
import io.skerry.metadata.model.chunk.TierTotal;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Finds the pack jobs of a metadata group and leases them to workers. Each call reads a bounded
/// number of rows. Thread-safe.
///
/// Leases exist only in the leader's memory, and a worker renews its lease while it runs. If two
/// workers upload a chunk, the later copy replaces the earlier one.
public final class PackScheduler {
  /// A worker that has not reported for this long is assumed to have failed.
  public static final Duration LEASE = Duration.ofSeconds(30);

  /// Maximum number of chunks per pack.
  public static final int MAX_CHUNKS = UploadQueue.MAX_CHUNKS;

  /// A pack is rewritten when less than this share of it is in use.
  private static final double MIN_USAGE = 0.3;

  private static final Duration DAMAGED_RECHECK = Duration.ofMinutes(10);
  private static final Duration UNREADABLE_RETRY = Duration.ofSeconds(30);
  private static final long MIN_BACKOFF_MILLIS = 1_000;
  private static final long MAX_BACKOFF_MILLIS = 30_000;
  private static final int PAGE_SIZE = 1_000;

  /// By pack.
  private final Map<ChunkId, Lease> leases = new HashMap<>();

  /// The chunks of the leased [PackJob.Write]s.
  private final Set<ChunkId> uploading = new HashSet<>();

  /// Chunks that a worker could not read, and when to try again.
  private final Map<ChunkId, Long> unreadable = new HashMap<>();

  private final Map<Integer, Backoff> backoffs = new HashMap<>();
  private final Set<ChunkId> abandoned = new TreeSet<>();
  private final UploadQueue uploads = new UploadQueue(this::isBusy);
  private final ScanCursors cursors = new ScanCursors();
  private Optional<PackJob> found = Optional.empty();
  private int turn;

  private record Lease(String worker, PackJob job, long untilMillis) {}

  private record Backoff(long delayMillis, long untilMillis) {}

  /// Records a new pack, and returns its ID.
  public interface PackAllocator {
    ChunkId begin(PackJob.Write job);
  }

  /// A job and its pack.
  public record Assignment(ChunkId pack, PackJob job) {}

  /// Returns whether a job is due, without consuming it.
  ///
  /// @param stores the stores that the cluster may write to
  public synchronized boolean hasWork(
      StateReader state, List<ExternalStore> stores, long nowMillis) {
    List.copyOf(leases.keySet()).stream()
        .filter(pack -> Objects.requireNonNull(leases.get(pack)).untilMillis() <= nowMillis)
        .forEach(this::abandon);
    unreadable.values().removeIf(until -> until <= nowMillis);
    StoreAccess access =
        new StoreAccess(stores.stream().filter(it -> !isBackingOff(it.id(), nowMillis)).toList());
    List<Supplier<Optional<PackJob>>> kinds =
        List.of(
            () -> uploads.next(state, access, nowMillis),
            () -> nextEviction(state, access, nowMillis),
            () -> nextUpkeep(state, access, nowMillis));
    for (int i = 0; i < kinds.size() && found.isEmpty() && !access.stores().isEmpty(); i++) {
      found = kinds.get(Math.floorMod(++turn, kinds.size())).get();
    }
    return found.isPresent();
  }

  /// Leases the job that [#hasWork] found, unless another worker took it.
  public synchronized Optional<Assignment> take(
      String worker, PackAllocator packs, long nowMillis) {
    PackJob job = found.orElse(null);
    found = Optional.empty();
    if (job == null) {
      return Optional.empty();
    }
    ChunkId pack =
        switch (job) {
          case PackJob.Write write -> packs.begin(write);
          case PackJob.Check check -> check.pack().id();
          case PackJob.Repair repair -> repair.pack().id();
        };
    if (job instanceof PackJob.Write write) {
      uploading.addAll(write.chunks());
    }
    leases.put(pack, new Lease(worker, job, nowMillis + LEASE.toMillis()));
    return Optional.of(new Assignment(pack, job));
  }

  /// Extends a worker's lease and returns its job; empty if the worker holds no lease on the pack.
  public synchronized Optional<PackJob> renew(String worker, ChunkId pack, long nowMillis) {
    Optional<PackJob> job =
        Optional.ofNullable(leases.get(pack))
            .filter(it -> it.worker().equals(worker))
            .map(Lease::job);
    job.ifPresent(it -> leases.put(pack, new Lease(worker, it, nowMillis + LEASE.toMillis())));
    return job;
  }

  /// Ends a lease after its result has been committed.
  ///
  /// @param skipped the chunks that the worker could not read
  public synchronized void complete(ChunkId pack, List<ChunkId> skipped, long nowMillis) {
    release(pack).ifPresent(job -> backoffs.remove(job.store()));
    skipped.forEach(chunk -> unreadable.put(chunk, nowMillis + UNREADABLE_RETRY.toMillis()));
  }

  /// Ends a lease after a failure, and pauses the jobs of its store.
  public synchronized void fail(ChunkId pack, long nowMillis) {
    abandon(pack)
        .ifPresent(job -> {
          Backoff last = backoffs.getOrDefault(job.store(), new Backoff(0, 0));
          long delay = Math.clamp(2 * last.delayMillis(), MIN_BACKOFF_MILLIS, MAX_BACKOFF_MILLIS);
          backoffs.put(job.store(), new Backoff(delay, nowMillis + delay));
        });
  }

  /// Returns and clears the packs that no worker is uploading any more.
  public synchronized List<ChunkId> drainAbandoned() {
    List<ChunkId> packs = List.copyOf(abandoned);
    abandoned.clear();
    return packs;
  }

  private Optional<PackJob> abandon(ChunkId pack) {
    Optional<PackJob> job = release(pack);
    job.filter(PackJob.Write.class::isInstance).ifPresent(_ -> abandoned.add(pack));
    return job;
  }

  private Optional<PackJob> release(ChunkId pack) {
    Optional<PackJob> job = Optional.ofNullable(leases.remove(pack)).map(Lease::job);
    if (job.orElse(null) instanceof PackJob.Write write) {
      write.chunks().forEach(uploading::remove);
    }
    return job;
  }

  private boolean isBusy(ChunkId chunk) {
    return uploading.contains(chunk) || unreadable.containsKey(chunk);
  }

  private boolean isBackingOff(int store, long nowMillis) {
    Backoff backoff = backoffs.get(store);
    return backoff != null
        && Math.abs(backoff.untilMillis() - backoff.delayMillis() - nowMillis)
            < backoff.delayMillis();
  }

  private Optional<PackJob> nextEviction(StateReader state, StoreAccess access, long nowMillis) {
    for (TierTotal tier : state.scanAll(TierTotal.all())) {
      Namespace namespace = state.get(Namespace.key(tier.namespace())).orElse(null);
      int store =
          namespace == null ? 0 : namespace.tiering().map(Namespace.Tiering::store).orElse(0);
      if (namespace != null
          && tier.tier().local()
          && tier.tier().stores().contains(store)
          && access.permits(state, namespace.id(), store)) {
        Optional<PackJob> job = nextEviction(state, namespace, tier, nowMillis);
        if (job.isPresent()) {
          return job;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<PackJob> nextEviction(
      StateReader state, Namespace namespace, TierTotal tier, long nowMillis) {
    long cutoffMillis = StoredCopies.evictionCutoffMillis(namespace, nowMillis);
    int store = namespace.tiering().orElseThrow().store();
    RowRange<TierIndex> range = tier.entries();
    if (state.scan(range, 1).getFirst().committedAtMillis() > cutoffMillis) {
      return Optional.empty();
    }
    for (TierIndex entry : cursors.nextPage(state, range, PAGE_SIZE)) {
      if (entry.committedAtMillis() > cutoffMillis) {
        cursors.restart(range);
        break;
      }
      Chunk chunk = state.get(Chunk.key(entry.chunk())).orElseThrow();
      ChunkId pack = chunk.copyIn(store).orElseThrow().pack();
      if (!leases.containsKey(pack) && EvictChunks.isDue(state, chunk, nowMillis)) {
        cursors.advance(range, entry);
        return state.get(Pack.key(pack)).map(PackJob.Check::new);
      }
    }
    return Optional.empty();
  }

  /// Returns a job for the next pack that is suspect or mostly unused.
  private Optional<PackJob> nextUpkeep(StateReader state, StoreAccess access, long nowMillis) {
    for (Pack pack : cursors.nextPage(state, Pack.all(), PAGE_SIZE)) {
      Optional<PackJob> job =
          leases.containsKey(pack.id())
              ? Optional.empty()
              : upkeep(state, pack, nowMillis)
                  .filter(_ -> access.permits(state, pack.namespace(), pack.store()));
      if (job.isPresent()) {
        cursors.advance(Pack.all(), pack);
        return job;
      }
    }
    return Optional.empty();
  }

  private Optional<PackJob> upkeep(StateReader state, Pack pack, long nowMillis) {
    long ageMillis = Math.abs(nowMillis - pack.sinceMillis());
    return switch (pack.state()) {
      case UPLOADING -> {
        abandoned.add(pack.id()); // by the worker of a previous leader
        yield Optional.empty();
      }
      case STORED -> rewrite(state, pack);
      case SUSPECT -> Optional.of(new PackJob.Repair(pack));
      case DAMAGED ->
          ageMillis >= DAMAGED_RECHECK.toMillis() || !hasDamagedCopies(state, pack)
              ? Optional.of(new PackJob.Repair(pack))
              : Optional.empty();
      case RETIRED -> Optional.empty();
    };
  }

  private static boolean hasDamagedCopies(StateReader state, Pack pack) {
    return state.scanAll(PackedChunk.of(pack.id())).stream()
        .flatMap(entry -> state.get(Chunk.key(entry.chunk())).stream())
        .anyMatch(chunk -> chunk.copyIn(pack.store()).orElseThrow().damaged());
  }

  private Optional<PackJob> rewrite(StateReader state, Pack pack) {
    long used = state.get(PackUsage.key(pack.id())).map(PackUsage::bytes).orElse(0L);
    if (used == 0
        || used >= MIN_USAGE * pack.content().bytes()
        || !StoredCopies.isWanted(state, pack)) {
      return Optional.empty();
    }
    List<Chunk> chunks = StoredCopies.chunksIn(state, pack.id());
    // Deleted chunks leave the pack soon, or belong to backups that pin it anyway.
    return chunks.stream().anyMatch(chunk -> chunk.liveBytes() == 0 || isBusy(chunk.id()))
        ? Optional.empty()
        : Optional.of(
            new PackJob.Write(
                pack.store(), pack.namespace(), chunks.stream().map(Chunk::id).toList()));
  }
}
