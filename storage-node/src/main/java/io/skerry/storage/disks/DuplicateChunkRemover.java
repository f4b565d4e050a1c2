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

/// Leaves one copy of each chunk that lies on several disks, as those do that were fetched again
/// while their disk was left out. Goes through the keys of all disks once after each start, on a
/// thread of its own.
final class DuplicateChunkRemover implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DuplicateChunkRemover.class);
  private static final int KEYS_AT_ONCE = 1_024;
  private static final Duration AFTER_TROUBLE = Duration.ofSeconds(5);

  private final MultiDiskStore store;
  private final Thread thread =
      Thread.ofPlatform().name("duplicates").daemon().unstarted(this::run);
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

  /// Whether every chunk lies on one disk only; it stays so.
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
          log.atWarn().addKeyValue("why", e.getMessage()).log("disks-not-compared");
          Thread.sleep(AFTER_TROUBLE);
        }
      }
      none = true;
      log.atInfo().addKeyValue("duplicates", removed).log("disks-compared");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the next start begins again
    }
  }

  /// @return the key up to which all is done; empty at the end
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

  /// One that was read to its end just now, if there is any (P6): the one where the chunk belongs,
  /// or of copies that differ the one that has replaced the others.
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
