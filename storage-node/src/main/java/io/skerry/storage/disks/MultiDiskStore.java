package io.skerry.storage.disks;

import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkInventory;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkStore;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.EncryptedRun;
import io.skerry.storage.chunk.ReplicationTask;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/// Spreads chunks over several disks. Each chunk is stored on the first disk in its rendezvous-hash
/// order that has free space. The location is not recorded; lookups try the disks in the same
/// order.
final class MultiDiskStore implements ChunkStore {
  private static final int LOCK_STRIPES = 256;

  private final List<Disk> disks;
  private final DuplicateChunkRemover duplicates;

  /// Striped locks, held while a write or delete starts so that two cannot start on different
  /// disks.
  private final List<Object> locks = Stream.generate(Object::new).limit(LOCK_STRIPES).toList();

  MultiDiskStore(List<Disk> disks) {
    this.disks = disks;
    this.duplicates = new DuplicateChunkRemover(this);
    duplicates.start();
  }

  /// Returns the disks that have not failed. If all have, returns all so that they report their own
  /// errors.
  List<Disk> inUse() {
    List<Disk> healthy = disks.stream().filter(disk -> !disk.hasFailed()).toList();
    return healthy.isEmpty() ? disks : healthy;
  }

  /// Returns the disks in order of preference for this chunk.
  List<Disk> preferenceOrder(ChunkKey key) {
    return disks.size() == 1
        ? disks
        : inUse().stream().sorted(Comparator.comparingDouble(disk -> disk.score(key))).toList();
  }

  @Override
  public Optional<ChunkRecord> find(ChunkKey key) {
    Optional<ChunkRefusedException> unreadable = Optional.empty();
    for (Disk disk : preferenceOrder(key)) {
      try {
        Optional<ChunkRecord> found = disk.store().find(key);
        if (found.isPresent()) {
          return found;
        }
      } catch (ChunkRefusedException e) {
        unreadable = Optional.of(e); // matters only if no other disk has it
      }
    }
    if (unreadable.isPresent()) {
      throw unreadable.get();
    }
    return Optional.empty();
  }

  /// Tries every disk, and deletes the duplicates of a verified replica.
  @Override
  public Optional<ChunkRecord> findVerified(ReplicationTask task) {
    for (Disk disk : preferenceOrder(task.key())) {
      Optional<ChunkRecord> verified = disk.store().findVerified(task);
      if (verified.isPresent()) {
        if (isDuplicated(task.key())) {
          keepOnly(disk, verified.get()).join();
        }
        return verified;
      }
    }
    return Optional.empty();
  }

  boolean isDuplicated(ChunkKey key) {
    return inUse().stream().filter(disk -> disk.tryFind(key).isPresent()).count() > 1;
  }

  @Override
  public EncryptedRun read(ChunkRecord chunk, int firstBlock, int blocks) {
    List<Disk> order = preferenceOrder(chunk.key());
    for (Disk disk : order.subList(0, order.size() - 1)) {
      if (disk.contains(chunk)) {
        return disk.store().read(chunk, firstBlock, blocks);
      }
    }
    return order.getLast().store().read(chunk, firstBlock, blocks);
  }

  @Override
  public void evictFromCache(ChunkRecord chunk) {
    inUse().stream()
        .filter(disk -> disk.contains(chunk))
        .forEach(disk -> disk.store().evictFromCache(chunk));
  }

  @Override
  public void release(EncryptedRun run) {
    disks.getFirst().store().release(run); // all disks share one buffer pool
  }

  @Override
  public ChunkWrite write(ChunkKey key, int blockBytes, int epoch) {
    synchronized (lock(key)) {
      return target(key).write(key, blockBytes, epoch);
    }
  }

  @Override
  public ChunkWrite restore(ChunkKey key, int blockBytes, int epoch) {
    synchronized (lock(key)) {
      return target(key).restore(key, blockBytes, epoch);
    }
  }

  /// Selects the disk for a new chunk. A disk that already has the chunk is chosen so that it
  /// rejects the write.
  private ChunkStore target(ChunkKey key) {
    List<Disk> order = preferenceOrder(key);
    Disk preferred =
        order.stream()
            .filter(disk -> disk.space().get().hasFreeSpace())
            .findFirst()
            .orElse(order.getFirst());
    for (Disk other : order) {
      // Check in this order: a write stays in progress until its chunk is visible.
      if (!other.equals(preferred)
          && (other.store().isBeingModified(key) || other.tryFind(key).isPresent())) {
        return other.store();
      }
    }
    return preferred.store();
  }

  /// Deletes on every disk: each must reject late writers, and a crash may have left blocks on any.
  @Override
  public CompletableFuture<Void> delete(ChunkKey key) {
    synchronized (lock(key)) {
      return delete(key, inUse());
    }
  }

  /// Deletes a chunk from all other disks, provided that `survivor` still has this replica.
  CompletableFuture<Void> keepOnly(Disk survivor, ChunkRecord replica) {
    synchronized (lock(replica.key())) {
      if (survivor.hasFailed()
          || survivor.store().isBeingModified(replica.key())
          || !survivor.contains(replica)) {
        throw new ChunkRefusedException(
            ErrorCode.BUSY, replica.key() + " was modified concurrently");
      }
      return delete(
          replica.key(), inUse().stream().filter(disk -> !disk.equals(survivor)).toList());
    }
  }

  private static CompletableFuture<Void> delete(ChunkKey key, List<Disk> from) {
    return CompletableFuture.allOf(
        from.stream().map(disk -> disk.store().delete(key)).toArray(CompletableFuture<?>[]::new));
  }

  private Object lock(ChunkKey key) {
    return locks.get(Math.floorMod(key.hashCode(), LOCK_STRIPES));
  }

  @Override
  public <T> T withInventory(Function<ChunkInventory, T> query) {
    boolean distinct = duplicates.isFinished();
    return withInventories(
        inUse(), new ArrayList<>(), parts -> query.apply(new CombinedInventory(parts, distinct)));
  }

  /// Nests the calls recursively, because each disk's inventory is valid only within its callback.
  private static <T> T withInventories(
      List<Disk> all, List<ChunkInventory> parts, Function<List<ChunkInventory>, T> query) {
    if (parts.size() == all.size()) {
      return query.apply(parts);
    }
    return all.get(parts.size())
        .store()
        .withInventory(
            inventory -> {
              parts.add(inventory);
              return withInventories(all, parts, query);
            });
  }

  /// Reports a failure only when all disks have failed.
  @Override
  public Optional<String> failure() {
    return disks.stream().allMatch(Disk::hasFailed)
        ? disks.getFirst().store().failure()
        : Optional.empty();
  }

  @Override
  public void close() {
    duplicates.close();
    disks.forEach(disk -> disk.data().close());
  }
}
