package io.skerry.storage.disks;

import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkVerification;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes duplicates of chunks that exist on several disks, which happens when chunks were
/// repaired while their disk was offline. Scans the keys of all disks once after startup, on its
/// own thread.
final class DuplicateChunkRemover implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DuplicateChunkRemover.class);
  private static final int BATCH_KEYS = 1_024;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private final MultiDiskStore store;
  private final Thread thread =
      Thread.ofPlatform().name("duplicate-remover").daemon().unstarted(this::run);
  private volatile boolean finished;
  private long removed;

  private record Replica(Disk disk, ChunkRecord chunk) {}

  DuplicateChunkRemover(MultiDiskStore store) {
    this.store = store;
  }

  void start() {
    finished = store.inUse().size() == 1;
    if (!finished) {
      thread.start();
    }
  }

  /// Returns whether every chunk is on exactly one disk. Once true, it stays true.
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
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the scan runs again after a restart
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
  /// the preferred disk wins; among differing ones, the newest.
  private void keepOne(ChunkKey key) throws InterruptedException, ExecutionException {
    List<Replica> replicas = new ArrayList<>();
    for (Disk disk : store.preferenceOrder(key)) {
      disk.tryFind(key).ifPresent(chunk -> replicas.add(new Replica(disk, chunk)));
    }
    if (replicas.isEmpty()) {
      return;
    }
    if (replicas.stream().map(replica -> replica.chunk().digest()).distinct().count() > 1) {
      replicas.sort(Comparator.comparingLong(replica -> -replica.chunk().writtenAtMillis()));
    }
    Replica survivor =
        replicas.stream()
            .filter(DuplicateChunkRemover::isIntact)
            .findFirst()
            .orElse(replicas.getFirst());
    store.keepOnly(survivor.disk(), survivor.chunk()).get();
    removed++;
  }

  private static boolean isIntact(Replica replica) {
    try {
      ChunkVerification.verify(replica.disk().store(), replica.chunk(), bytes -> {});
      return true;
    } catch (ChunkRefusedException e) {
      e.rethrowUnlessCorruption();
      return false;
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
