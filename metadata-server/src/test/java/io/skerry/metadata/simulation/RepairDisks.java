package io.skerry.metadata.simulation;

import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The storage nodes of a simulated cluster: what lies on each disk, and since when one is silent.
final class RepairDisks {
  /// Of fragments; all other chunks are equally long.
  final Map<ChunkId, Integer> lengths = new TreeMap<>();

  private final SortedMap<Integer, Disk> disks = new TreeMap<>();

  /// How a node deals with what it is told and asked.
  enum Mood {
    /// It does it.
    HONEST,
    /// Half of its tasks fail, and it says nothing of them.
    FAILING,
    /// It says that it has done its tasks, and does none.
    IDLE,
    /// It does half of its tasks and claims all, calls good copies damaged, and now and then says
    /// that it holds nothing.
    LYING;

    static Mood any(Random random) {
      return List.of(values()).get(random.nextInt(values().length));
    }
  }

  /// One node.
  static final class Disk {
    final Set<ChunkId> chunks = new TreeSet<>();

    /// Of these it holds something else.
    final Set<ChunkId> other = new TreeSet<>();

    /// Of these the bytes have rotted; nothing but reading them tells.
    final Set<ChunkId> rotten = new TreeSet<>();

    /// These have gone without an order.
    final Set<ChunkId> vanished = new TreeSet<>();

    /// Of these it has said that it has fetched them, and has not.
    final Set<ChunkId> feigned = new TreeSet<>();

    Mood mood = Mood.HONEST;
    boolean everLied;
    boolean full;
    boolean up = true;
    boolean lost;
    int silentSince;

    /// Whether it holds what was written.
    boolean good(ChunkId chunk) {
      return chunks.contains(chunk) && !other.contains(chunk) && !rotten.contains(chunk);
    }

    /// Whether it got the chunk, or says so, and was not told to delete it since.
    boolean given(ChunkId chunk) {
      return chunks.contains(chunk) || vanished.contains(chunk) || feigned.contains(chunk);
    }

    /// Whether it stores new chunks.
    boolean takes() {
      return up && !full;
    }

    /// The chunk goes behind everybody's back.
    void lose(ChunkId chunk) {
      if (chunks.remove(chunk)) {
        vanished.add(chunk);
      }
    }

    /// A good copy has come.
    void take(ChunkId chunk) {
      chunks.add(chunk);
      feigned.remove(chunk);
      other.remove(chunk);
      rotten.remove(chunk);
    }

    void drop(ChunkId chunk) {
      vanished.remove(chunk);
      feigned.remove(chunk);
      chunks.remove(chunk);
      other.remove(chunk);
      rotten.remove(chunk);
    }

    int checksum(ChunkId chunk) {
      return (int) chunk.low() + (other.contains(chunk) ? 1 : 0);
    }
  }

  /// What a chunk's row must say of its length.
  int length(ChunkId chunk) {
    return lengths.getOrDefault(chunk, RepairFiles.LENGTH);
  }

  /// Whether some node is taken to have fetched a chunk that it has not.
  boolean feigned(ChunkId chunk) {
    return disks.values().stream().anyMatch(disk -> disk.feigned.contains(chunk));
  }

  /// Only one node ever lies.
  void setMood(int node, Mood mood) {
    Disk disk = of(node);
    boolean lies = mood == Mood.IDLE || mood == Mood.LYING;
    if (!lies || disk.everLied || count(other -> other.everLied) == 0) {
      disk.mood = mood;
      disk.everLied |= lies;
    }
  }

  void add(int node) {
    disks.put(node, new Disk());
  }

  Disk of(int node) {
    return Optional.ofNullable(disks.get(node)).orElseThrow();
  }

  Set<Integer> nodes() {
    return disks.keySet();
  }

  int size() {
    return disks.size();
  }

  long count(Predicate<Disk> which) {
    return disks.values().stream().filter(which).count();
  }
}
