package io.skerry.storage.disks;

import io.skerry.proto.types.ErrorCode;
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
  private static final int KEYS_AT_ONCE = 1_024;
  private static final Duration AFTER_TROUBLE = Duration.ofSeconds(5);

  private final MultiDiskStore store;
  private final Thread thread =
      Thread.ofPlatform().name("duplicate-remover").daemon().unstarted(this::run);
  private volatile boolean none;
  private long removed;

  private record Copy(Disk disk, ChunkRecord chunk) {}

  DuplicateChunkRemover(MultiDiskStore store) {
    this.store = store;
  }

  void start() {
    none = store.inUse().size() == 1;
    if (!none) {
      thread.start();
    }
  }

  /// Returns whether every chunk is on exactly one disk. Once true, it stays true.
  boolean none() {
    return none;
  }

  private void run() {
    try {
      Optional<ChunkKey> last = Optional.of(ChunkKey.BEFORE_ALL);
      while (last.isPresent()) {
        try {
          last = step(last.get());
        } catch (ChunkRefusedException | ExecutionException e) {
          log.atWarn().addKeyValue("error", e.getMessage()).log("duplicate scan failed");
          Thread.sleep(AFTER_TROUBLE);
        }
      }
      none = true;
      log.atInfo().addKeyValue("duplicates", removed).log("duplicate scan finished");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the scan runs again after a restart
    }
  }

  /// @return the key after which to continue, or empty when the scan is complete
  private Optional<ChunkKey> step(ChunkKey last) throws InterruptedException, ExecutionException {
    NavigableMap<ChunkKey, Integer> replicas = new TreeMap<>();
    List<ChunkKey> ends = new ArrayList<>();
    for (Disk disk : store.inUse()) {
      List<ChunkKey> keys = disk.store().behind(last, KEYS_AT_ONCE);
      keys.forEach(key -> replicas.merge(key, 1, Integer::sum));
      if (keys.size() == KEYS_AT_ONCE) {
        ends.add(keys.getLast());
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
    return ends.stream().min(Comparator.naturalOrder());
  }

  /// Keeps one replica, preferring one that passes verification now (P6). Among identical replicas
  /// the preferred disk wins; among differing ones, the newest.
  private void keepOne(ChunkKey key) throws InterruptedException, ExecutionException {
    List<Copy> replicas = new ArrayList<>();
    for (Disk disk : store.order(key)) {
      disk.copy(key).ifPresent(chunk -> replicas.add(new Copy(disk, chunk)));
    }
    if (replicas.isEmpty()) {
      return;
    }
    if (replicas.stream().map(copy -> copy.chunk().digest()).distinct().count() > 1) {
      replicas.sort(Comparator.comparingLong(copy -> -copy.chunk().writtenAtMillis()));
    }
    Copy kept =
        replicas.stream()
            .filter(DuplicateChunkRemover::good)
            .findFirst()
            .orElse(replicas.getFirst());
    store.keepOnly(kept.disk(), kept.chunk()).get();
    removed++;
  }

  private static boolean good(Copy copy) {
    try {
      ChunkVerification.verify(copy.disk().store(), copy.chunk(), bytes -> {});
      return true;
    } catch (ChunkRefusedException e) {
      if (e.code() != ErrorCode.CHECKSUM_MISMATCH) {
        throw e;
      }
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
