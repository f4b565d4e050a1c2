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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Spreads chunks over several disks. Each chunk is stored on the first disk in its rendezvous-hash
/// order that has free space. The location is not recorded; lookups try the disks in the same
/// order.
///
/// Disks come and go, and [ChunkMover] moves chunks between them, without blocking readers: a query
/// that visits the disks one after the other is repeated if [#version] changed meanwhile.
final class MultiDiskStore implements ChunkStore {
  private static final int LOCK_STRIPES = 256;

  /// Striped locks, held while a write, delete or move starts so that two cannot start on different
  /// disks.
  private final List<Object> locks = Stream.generate(Object::new).limit(LOCK_STRIPES).toList();

  /// The chunks that [#claim] has reserved.
  private final Set<ChunkKey> moving = ConcurrentHashMap.newKeySet();

  /// Changes with the set of disks, and before and after moved chunks leave their source.
  private final AtomicLong version = new AtomicLong();

  private volatile List<Disk> disks;
  private volatile DuplicateChunkRemover duplicates;

  MultiDiskStore(List<Disk> disks) {
    this.disks = List.copyOf(disks);
    this.duplicates = new DuplicateChunkRemover(this);
    duplicates.start();
  }

  /// Returns the disks in the order in which they were added. Never empty.
  List<Disk> disks() {
    return disks;
  }

  /// Adds a disk, which may contain chunks that other disks have too.
  synchronized void attach(Disk disk) {
    List<Disk> all = Stream.concat(disks.stream(), Stream.of(disk)).toList();
    if (disk.mayHaveChunks()) {
      removeDuplicatesOf(all);
    } else {
      setDisks(all);
    }
  }

  /// Removes a disk other than the last one. The caller closes it.
  synchronized void detach(Disk disk) {
    setDisks(disks.stream().filter(other -> !other.equals(disk)).toList());
  }

  private void setDisks(List<Disk> all) {
    disks = all;
    version.incrementAndGet();
  }

  private void removeDuplicatesOf(List<Disk> all) {
    duplicates.close();
    duplicates = new DuplicateChunkRemover(this);
    version.incrementAndGet();
    setDisks(all);
    duplicates.start();
  }

  /// Returns whether the scan for duplicates has finished.
  boolean isDistinct() {
    return duplicates.isFinished();
  }

  /// Returns the disks that have not failed. If all have, returns all so that they report their own
  /// errors.
  List<Disk> inUse() {
    List<Disk> all = disks;
    List<Disk> healthy = all.stream().filter(disk -> !disk.hasFailed()).toList();
    return healthy.isEmpty() ? all : healthy;
  }

  /// Returns the disks in order of preference for this chunk.
  List<Disk> preferenceOrder(ChunkKey key) {
    List<Disk> all = disks;
    return all.size() == 1
        ? all
        : inUse().stream().sorted(Comparator.comparingDouble(disk -> disk.score(key))).toList();
  }

  /// Repeats a search that fails while chunks change disks, because it may have visited a chunk's
  /// target before the move and its source afterwards.
  private <T> Optional<T> search(Supplier<Optional<T>> attempt) {
    while (true) {
      long before = version.get();
      try {
        Optional<T> found = attempt.get();
        if (found.isPresent() || version.get() == before) {
          return found;
        }
      } catch (ChunkRefusedException e) {
        if (version.get() == before) {
          throw e;
        }
      }
    }
  }

  @Override
  public Optional<ChunkRecord> find(ChunkKey key) {
    return search(() -> findOnce(key));
  }

  private Optional<ChunkRecord> findOnce(ChunkKey key) {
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
    if (!isDuplicated(task.key()) || moving.contains(task.key())) {
      return ChunkStore.super.findVerified(task); // follows the chunk if it moves
    }
    for (Disk disk : preferenceOrder(task.key())) {
      Optional<ChunkRecord> verified = disk.store().findVerified(task);
      if (verified.isPresent()) {
        keepOnly(disk, verified.get()).join();
        return verified;
      }
    }
    return ChunkStore.super.findVerified(task);
  }

  boolean isDuplicated(ChunkKey key) {
    return inUse().stream().filter(disk -> disk.tryFind(key).isPresent()).count() > 1;
  }

  /// Follows the chunk if it moves to another disk meanwhile.
  @Override
  public EncryptedRun read(ChunkRecord chunk, int firstBlock, int blocks) {
    List<Disk> order = preferenceOrder(chunk.key());
    Disk disk =
        order.subList(0, order.size() - 1).stream()
            .filter(it -> it.contains(chunk))
            .findFirst()
            .orElse(order.getLast());
    while (true) {
      try {
        return disk.store().read(chunk, firstBlock, blocks);
      } catch (ChunkRefusedException e) {
        Optional<Disk> holder = holder(chunk);
        if (holder.isEmpty() || holder.get().equals(disk)) {
          throw e;
        }
        disk = holder.get();
      }
    }
  }

  private Optional<Disk> holder(ChunkRecord chunk) {
    return search(
        () -> preferenceOrder(chunk.key()).stream().filter(it -> it.contains(chunk)).findFirst());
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
      // A disk that was added after the deletion does not know of it.
      if (disks.stream().anyMatch(disk -> disk.store().wasDeleted(key))) {
        throw new ChunkRefusedException(
            ErrorCode.CHUNK_CONFLICT, key + " already exists or was recently deleted");
      }
      return start(key, store -> store.write(key, blockBytes, epoch));
    }
  }

  @Override
  public ChunkWrite restore(ChunkKey key, int blockBytes, int epoch) {
    synchronized (lock(key)) {
      return start(key, store -> store.restore(key, blockBytes, epoch));
    }
  }

  private ChunkWrite start(ChunkKey key, Function<ChunkStore, ChunkWrite> write) {
    while (true) {
      Disk disk = target(key);
      ChunkWrite started = write.apply(disk.store());
      // Checked after the write has started, so that a drained disk that looks empty stays empty.
      if (!disk.isDraining()) {
        return started;
      }
      started.close();
    }
  }

  /// Selects the disk for a new chunk.
  private Disk target(ChunkKey key) {
    List<Disk> order = preferenceOrder(key);
    List<Disk> staying = order.stream().filter(disk -> !disk.isDraining()).toList();
    if (staying.isEmpty()) {
      throw new ChunkRefusedException(ErrorCode.NO_SPACE, "all disks have failed or are draining");
    }
    Disk preferred =
        staying.stream()
            .filter(disk -> disk.space().get().hasFreeSpace())
            .findFirst()
            .orElse(staying.getFirst());
    if (moving.contains(key) || isOnOther(order, preferred, key)) {
      throw new ChunkRefusedException(
          ErrorCode.CHUNK_CONFLICT, key + " already exists or is being written");
    }
    return preferred;
  }

  private static boolean isOnOther(List<Disk> all, Disk except, ChunkKey key) {
    // Check in this order: a write stays in progress until its chunk is visible.
    return all.stream()
        .filter(disk -> !disk.equals(except))
        .anyMatch(disk -> disk.store().isBeingModified(key) || disk.tryFind(key).isPresent());
  }

  /// Reserves a chunk for a move. Until [#endMoves], nothing else writes or deletes it.
  ///
  /// @return empty unless the chunk is on this disk and no other, and is not being modified
  Optional<ChunkRecord> claim(ChunkKey key, Disk source) {
    synchronized (lock(key)) {
      if (source.store().isBeingModified(key) || isOnOther(inUse(), source, key)) {
        return Optional.empty();
      }
      return source.store().find(key).filter(_ -> moving.add(key));
    }
  }

  /// Must be called after the claimed chunks were copied, and before either copy is deleted.
  void onCopied() {
    version.incrementAndGet();
  }

  /// Releases all claims. If a move failed halfway, starts a scan for duplicates.
  void endMoves() {
    if (moving.stream().anyMatch(this::isDuplicated)) {
      synchronized (this) {
        removeDuplicatesOf(disks);
      }
    }
    version.incrementAndGet();
    moving.clear();
  }

  private void requireNotMoving(ChunkKey key) {
    if (moving.contains(key)) {
      throw new ChunkRefusedException(ErrorCode.BUSY, key + " is moving to another disk");
    }
  }

  /// Deletes on every disk: each must reject late writers, and a crash may have left blocks on any.
  @Override
  public CompletableFuture<Void> delete(ChunkKey key) {
    synchronized (lock(key)) {
      requireNotMoving(key);
      return delete(key, inUse());
    }
  }

  /// Deletes a chunk from all other disks, provided that `survivor` still has this replica.
  CompletableFuture<Void> keepOnly(Disk survivor, ChunkRecord replica) {
    synchronized (lock(replica.key())) {
      requireNotMoving(replica.key());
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

  private CompletableFuture<Void> delete(ChunkKey key, List<Disk> from) {
    return CompletableFuture.allOf(
        from.stream().map(disk -> delete(key, disk)).toArray(CompletableFuture<?>[]::new));
  }

  /// Ignores the errors of a disk that has been removed and closed meanwhile.
  private CompletableFuture<Void> delete(ChunkKey key, Disk disk) {
    try {
      CompletableFuture<Void> deletion = disk.store().delete(key);
      return deletion.exceptionallyCompose(
          _ -> disks.contains(disk) ? deletion : CompletableFuture.completedFuture(null));
    } catch (ChunkRefusedException e) {
      if (disks.contains(disk)) {
        throw e;
      }
      return CompletableFuture.completedFuture(null);
    }
  }

  private Object lock(ChunkKey key) {
    return locks.get(Math.floorMod(key.hashCode(), LOCK_STRIPES));
  }

  @Override
  public <T> T withInventory(Function<ChunkInventory, T> query) {
    return search(() -> tryInventory(query)).orElseThrow();
  }

  /// Returns empty if chunks have changed disks while the inventories were opened.
  private <T> Optional<T> tryInventory(Function<ChunkInventory, T> query) {
    long before = version.get();
    boolean distinct = isDistinct();
    return withInventories(
        inUse(),
        new ArrayList<>(),
        parts -> {
          var all = new CombinedInventory(parts, List.copyOf(moving), distinct);
          return version.get() == before ? Optional.of(query.apply(all)) : Optional.empty();
        });
  }

  /// Nests the calls recursively, because each disk's inventory is valid only within its callback.
  private static <T> T withInventories(
      List<Disk> all, List<ChunkInventory> parts, Function<List<ChunkInventory>, T> query) {
    if (parts.size() == all.size()) {
      return query.apply(parts);
    }
    return all.get(parts.size())
        .store()
        .withInventory(inventory -> {
          parts.add(inventory);
          return withInventories(all, parts, query);
        });
  }

  /// Reports a failure only when all disks have failed.
  @Override
  public Optional<String> failure() {
    List<Disk> all = disks;
    return all.stream().allMatch(Disk::hasFailed)
        ? all.getFirst().store().failure()
        : Optional.empty();
  }

  @Override
  public synchronized void close() {
    duplicates.close();
    disks.forEach(disk -> disk.data().close());
  }
}
