package io.skerry.storage.disks;

import io.skerry.proto.pacing.ExponentialBackoff;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkVerification;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes duplicates of chunks that exist on several disks, which happens when chunks were
/// repaired while their disk was offline. A crash during a move between disks has the same effect.
/// Scans the keys of all disks once, on its own thread.
final class DuplicateChunkRemover implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DuplicateChunkRemover.class);
  private static final int BATCH_KEYS = 1_024;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private static final Duration MAX_CONFLICT_DELAY = Duration.ofHours(1);

  /// Chunks whose replicas differ although each has valid checksums.
  private final Set<ChunkKey> conflicts = new HashSet<>();

  private final MultiDiskStore store;
  private final Thread thread =
      Thread.ofPlatform().name("duplicate-remover").daemon().unstarted(this::run);
  private volatile boolean finished;
  private long removed;

  private record Replica(Disk disk, ChunkRecord chunk) {}

  private record Content(int length, CiphertextDigest digest) {}

  DuplicateChunkRemover(MultiDiskStore store) {
    this.store = store;
  }

  void start() {
    finished = store.inUse().size() == 1;
    if (!finished) {
      thread.start();
    }
  }

  /// Returns whether the scan is complete. Unresolved conflicts count twice in the totals, so
  /// anti-entropy reports the node as inconsistent.
  boolean isFinished() {
    return finished;
  }

  private void run() {
    try {
      Optional<ChunkKey> last = Optional.of(ChunkKey.BEFORE_ALL);
      while (last.isPresent()) {
        try {
          last = scanBatch(last.get());
        } catch (ChunkRefusedException | ExecutionException e) {
          log.atWarn().addKeyValue("error", e.getMessage()).log("duplicate scan failed");
          Thread.sleep(RETRY_DELAY);
        }
      }
      finished = true;
      log.atInfo().addKeyValue("duplicates", removed).log("duplicate scan finished");
      awaitConflictsResolved();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the scan runs again after a restart
    }
  }

  /// Only the committed digest can resolve a conflict. A suspect chunk is compared with it by
  /// [MultiDiskStore#findVerified].
  private void awaitConflictsResolved() throws InterruptedException {
    var backoff = new ExponentialBackoff(RETRY_DELAY, MAX_CONFLICT_DELAY);
    int failures = 0;
    while (!conflicts.isEmpty()) {
      conflicts.forEach(store.inUse().getFirst().store()::markSuspect);
      Thread.sleep(backoff.after(failures++));
      conflicts.removeIf(key -> !store.isDuplicated(key));
    }
  }

  /// @return the key after which to continue, or empty when the scan is complete
  private Optional<ChunkKey> scanBatch(ChunkKey last)
      throws InterruptedException, ExecutionException {
    NavigableMap<ChunkKey, Integer> replicas = new TreeMap<>();
    List<ChunkKey> batchEnds = new ArrayList<>();
    for (Disk disk : store.inUse()) {
      List<ChunkKey> keys = disk.store().keysAfter(last, BATCH_KEYS);
      keys.forEach(key -> replicas.merge(key, 1, Integer::sum));
      if (keys.size() == BATCH_KEYS) {
        batchEnds.add(keys.getLast());
      }
    }
    for (Map.Entry<ChunkKey, Integer> chunk : replicas.entrySet()) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      if (chunk.getValue() > 1) {
        keepOne(chunk.getKey());
      }
    }
    return batchEnds.stream().min(Comparator.naturalOrder());
  }

  /// Keeps one replica, preferring one that passes verification now (P6). Among identical replicas
  /// the preferred disk wins. If intact replicas differ, one may be forged, and all are kept.
  private void keepOne(ChunkKey key) throws InterruptedException, ExecutionException {
    List<Replica> replicas = new ArrayList<>();
    for (Disk disk : store.preferenceOrder(key)) {
      disk.tryFind(key).ifPresent(chunk -> replicas.add(new Replica(disk, chunk)));
    }
    if (replicas.isEmpty()) {
      return;
    }
    Map<Content, Replica> intact = new LinkedHashMap<>();
    replicas.forEach(replica -> content(replica).ifPresent(it -> intact.putIfAbsent(it, replica)));
    if (intact.size() > 1) {
      conflicts.add(key);
      return;
    }
    Replica survivor = intact.values().stream().findFirst().orElse(replicas.getFirst());
    store.keepOnly(survivor.disk(), survivor.chunk()).get();
    removed++;
  }

  /// Returns empty if the replica is corrupt.
  private static Optional<Content> content(Replica replica) {
    try {
      return Optional.of(
          new Content(
              replica.chunk().length(),
              ChunkVerification.digest(
                  replica.disk().store(), replica.chunk(), CiphertextDigest.Algorithm.SHA_256)));
    } catch (ChunkRefusedException e) {
      e.rethrowUnlessCorruption();
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
