package io.skerry.metadata.simulation;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.replication.ReplaceCorruptReplicas;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.simulation.RepairDisks.Disk;
import io.skerry.metadata.simulation.RepairDisks.Mood;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// Copies that rot on the disks of a simulated cluster, and nodes that find them by reading.
final class RepairRot {
  private final Random random;
  private final Scene data;
  private final RepairDisks disks;
  private final RepairFiles files;

  RepairRot(Random random, Scene data, RepairDisks disks, RepairFiles files) {
    this.random = random;
    this.data = data;
    this.disks = disks;
    this.files = files;
  }

  /// A copy rots of which there is a good one elsewhere.
  void strike(int node) {
    List<Chunk> chunks =
        data.store().all(Chunk.class).stream().filter(chunk -> !chunk.hasNoReplicas()).toList();
    if (chunks.isEmpty()) {
      return;
    }
    ChunkId chunk = chunks.get(random.nextInt(chunks.size())).id();
    if (disks.of(node).chunks.contains(chunk)
        && files.goodElsewhere(node, chunk)
        && stripeBears(chunk)) {
      disks.of(node).rotten.add(chunk);
    }
  }

  /// A fragment that moves is given up at its old place without being read again at the new one. So
  /// one that has rotted at either does not count.
  private boolean stripeBears(ChunkId struck) {
    return data.store().get(Chunk.key(files.whole(struck))).flatMap(Chunk::shardSet).stream()
        .allMatch(
            coded ->
                coded.shards().stream().filter(it -> !it.equals(struck) && sound(it)).count()
                    >= coded.scheme().data());
  }

  private boolean sound(ChunkId shard) {
    List<Disk> members =
        files.group(shard).members().stream().map(member -> disks.of(member.node())).toList();
    return members.stream().anyMatch(disk -> disk.good(shard))
        && members.stream().noneMatch(disk -> disk.rotten.contains(shard));
  }

  /// The node has read some of its chunks, and says what it has found.
  void report(int node) {
    Disk disk = disks.of(node);
    Stream<ChunkId> slandered =
        disk.mood == Mood.LYING
            ? disk.chunks.stream().filter(any -> random.nextInt(4) == 0)
            : Stream.empty();
    List<ReplaceCorruptReplicas.Replica> found =
        Stream.concat(disk.rotten.stream(), slandered)
            .filter(
                chunk ->
                    data.store()
                        .get(Chunk.key(chunk))
                        .filter(row -> !row.hasNoReplicas())
                        .isPresent())
            .map(chunk -> new ReplaceCorruptReplicas.Replica(files.group(chunk).id(), chunk))
            .toList();
    if (!found.isEmpty()) {
      data.done(new ReplaceCorruptReplicas(node, found));
    }
  }

  /// Whether no member has a rotten copy of what somebody needs.
  boolean cured() {
    return data.store().all(Chunk.class).stream()
        .filter(chunk -> !chunk.hasNoReplicas())
        .allMatch(
            chunk ->
                files.group(chunk.id()).fullNodes().stream()
                    .noneMatch(node -> disks.of(node).rotten.contains(chunk.id())));
  }
}
