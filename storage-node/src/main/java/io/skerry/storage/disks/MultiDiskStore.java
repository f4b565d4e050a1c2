package io.skerry.storage.disks;

import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkInventory;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkStore;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.EncryptedRun;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/// Chunks that lie on several disks, each on one: the first in the chunk's own order of disks that
/// had room. Nothing notes which; they are asked in that order.
final class MultiDiskStore implements ChunkStore {
  private static final int LOCKS = 256;

  private final List<Disk> disks;
  private final DuplicateChunkRemover duplicates;

  /// Held while a change of a chunk begins, so that no two begin on different disks.
  private final List<Object> locks = Stream.generate(Object::new).limit(LOCKS).toList();

  MultiDiskStore(List<Disk> disks) {
    this.disks = disks;
    this.duplicates = new DuplicateChunkRemover(this);
    duplicates.start();
  }

  /// Those that have not failed; if all have, all, which then refuse for themselves.
  List<Disk> inUse() {
    List<Disk> sound = disks.stream().filter(disk -> !disk.failed()).toList();
    return sound.isEmpty() ? disks : sound;
  }

  /// Where a chunk belongs, the best place first.
  List<Disk> order(ChunkKey key) {
    return disks.size() == 1
        ? disks
        : inUse().stream().sorted(Comparator.comparingDouble(disk -> disk.draw(key))).toList();
  }

  @Override
  public Optional<ChunkRecord> find(ChunkKey key) {
    Optional<ChunkRefusedException> unreadable = Optional.empty();
    for (Disk disk : order(key)) {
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

  @Override
  public EncryptedRun read(ChunkRecord chunk, int firstBlock, int blocks) {
    List<Disk> order = order(chunk.key());
    for (Disk disk : order.subList(0, order.size() - 1)) {
      if (disk.holds(chunk)) {
        return disk.store().read(chunk, firstBlock, blocks);
      }
    }
    return order.getLast().store().read(chunk, firstBlock, blocks);
  }

  @Override
  public void release(EncryptedRun run) {
    disks.getFirst().store().release(run); // all stores share that memory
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

  /// Who takes a new chunk; or has it already, and so refuses it.
  private ChunkStore target(ChunkKey key) {
    List<Disk> order = order(key);
    Disk roomy =
        order.stream()
            .filter(disk -> disk.space().get().accepting())
            .findFirst()
            .orElse(order.getFirst());
    for (Disk other : order) {
      // In this order: a write is under way until its chunk can be found.
      if (!other.equals(roomy) && (other.store().underWay(key) || other.copy(key).isPresent())) {
        return other.store();
      }
    }
    return roomy.store();
  }

  /// On every disk: each refuses a writer who comes late, and a crash may have left blocks on any.
  @Override
  public CompletableFuture<Void> delete(ChunkKey key) {
    synchronized (lock(key)) {
      return delete(key, inUse());
    }
  }

  /// Deletes a chunk everywhere but on one disk, unless that no longer has this copy.
  CompletableFuture<Void> keepOnly(Disk keeper, ChunkRecord copy) {
    synchronized (lock(copy.key())) {
      if (keeper.failed() || keeper.store().underWay(copy.key()) || !keeper.holds(copy)) {
        throw new ChunkRefusedException(ErrorCode.BUSY, copy.key() + " has changed meanwhile");
      }
      return delete(copy.key(), inUse().stream().filter(disk -> !disk.equals(keeper)).toList());
    }
  }

  private static CompletableFuture<Void> delete(ChunkKey key, List<Disk> from) {
    return CompletableFuture.allOf(
        from.stream().map(disk -> disk.store().delete(key)).toArray(CompletableFuture<?>[]::new));
  }

  private Object lock(ChunkKey key) {
    return locks.get(Math.floorMod(key.hashCode(), LOCKS));
  }

  @Override
  public <T> T look(Function<ChunkInventory, T> question) {
    boolean distinct = duplicates.none();
    return look(
        inUse(),
        new ArrayList<>(),
        parts -> question.apply(new CombinedInventory(parts, distinct)));
  }

  /// What a disk holds is valid only inside of its own look, so each looks inside of the last.
  private static <T> T look(
      List<Disk> all, List<ChunkInventory> parts, Function<List<ChunkInventory>, T> question) {
    if (parts.size() == all.size()) {
      return question.apply(parts);
    }
    return all.get(parts.size())
        .store()
        .look(
            held -> {
              parts.add(held);
              return look(all, parts, question);
            });
  }

  /// Only when no disk is left.
  @Override
  public Optional<String> failure() {
    return disks.stream().allMatch(Disk::failed)
        ? disks.getFirst().store().failure()
        : Optional.empty();
  }

  @Override
  public void close() {
    duplicates.close();
    disks.forEach(disk -> disk.data().close());
  }
}
