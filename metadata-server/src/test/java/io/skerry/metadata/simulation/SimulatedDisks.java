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

/// The stored chunks and fault state of each storage node in a [SimulatedCluster].
final class SimulatedDisks {
  /// Shard lengths. All other chunks have the same fixed length.
  final Map<ChunkId, Integer> lengths = new TreeMap<>();

  private final SortedMap<Integer, Disk> disks = new TreeMap<>();

  /// Determines how a node handles tasks and probes.
  enum FaultMode {
    /// Executes every task correctly.
    NONE,
    /// Fails half of its tasks without reporting them.
    FAILING,
    /// Confirms every task but executes none.
    FAKES_TASKS,
    /// Confirms every task but executes half, reports good replicas as corrupt and sometimes
    /// returns empty digests.
    BYZANTINE;

    static FaultMode pick(Random random) {
      return List.of(values()).get(random.nextInt(values().length));
    }
  }

  /// The state of one node.
  static final class Disk {
    final Set<ChunkId> chunks = new TreeSet<>();

    /// Chunks stored with different data and a different checksum.
    final Set<ChunkId> mismatched = new TreeSet<>();

    /// Chunks with bit rot, which only a full read detects.
    final Set<ChunkId> corrupt = new TreeSet<>();

    /// Chunks that disappeared without a delete task.
    final Set<ChunkId> vanished = new TreeSet<>();

    /// Chunks that the node falsely reported as fetched.
    final Set<ChunkId> faked = new TreeSet<>();

    FaultMode faultMode = FaultMode.NONE;
    boolean hasMisreported;
    boolean full;
    boolean up = true;
    boolean lost;
    int downSince;

    /// Returns whether the node has an intact replica.
    boolean hasGoodReplica(ChunkId chunk) {
      return chunks.contains(chunk) && !mismatched.contains(chunk) && !corrupt.contains(chunk);
    }

    /// Returns whether the node received the chunk, or reported so, and has not executed a delete
    /// task for it since.
    boolean hasReceived(ChunkId chunk) {
      return chunks.contains(chunk) || vanished.contains(chunk) || faked.contains(chunk);
    }

    boolean acceptsWrites() {
      return up && !full;
    }

    /// Removes a chunk out of band.
    void lose(ChunkId chunk) {
      if (chunks.remove(chunk)) {
        vanished.add(chunk);
      }
    }

    /// Stores an intact replica.
    void store(ChunkId chunk) {
      chunks.add(chunk);
      faked.remove(chunk);
      mismatched.remove(chunk);
      corrupt.remove(chunk);
    }

    void drop(ChunkId chunk) {
      vanished.remove(chunk);
      faked.remove(chunk);
      chunks.remove(chunk);
      mismatched.remove(chunk);
      corrupt.remove(chunk);
    }

    int checksum(ChunkId chunk) {
      return (int) chunk.low() + (mismatched.contains(chunk) ? 1 : 0);
    }
  }

  /// Returns the length that the chunk's row must record.
  int length(ChunkId chunk) {
    return lengths.getOrDefault(chunk, SimulatedFiles.LENGTH);
  }

  /// Returns whether any node has falsely reported the chunk as fetched.
  boolean isFaked(ChunkId chunk) {
    return disks.values().stream().anyMatch(disk -> disk.faked.contains(chunk));
  }

  /// Sets a node's fault mode, unless that would let a second node misreport in this run.
  void setFaultMode(int node, FaultMode faultMode) {
    Disk disk = of(node);
    boolean misreports = faultMode == FaultMode.FAKES_TASKS || faultMode == FaultMode.BYZANTINE;
    if (!misreports || disk.hasMisreported || count(other -> other.hasMisreported) == 0) {
      disk.faultMode = faultMode;
      disk.hasMisreported |= misreports;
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

  long count(Predicate<Disk> predicate) {
    return disks.values().stream().filter(predicate).count();
  }
}
