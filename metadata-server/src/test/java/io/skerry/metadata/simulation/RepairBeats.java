package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.simulation.RepairDisks.Disk;
import io.skerry.metadata.simulation.RepairDisks.Mood;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Storage nodes of a simulated cluster and what they do when they are told.
final class RepairBeats {
  private static final int NOBODY = 0;

  private final NodeTasks tasks = new NodeTasks();
  private final Random random;
  private final Scene data;
  private final RepairDisks disks;
  private final RepairFiles files;

  RepairBeats(Random random, Scene data, RepairDisks disks, RepairFiles files) {
    this.random = random;
    this.data = data;
    this.disks = disks;
    this.files = files;
  }

  /// Whether enough is left of a chunk on any disk.
  boolean exists(ChunkId chunk) {
    return disks.nodes().stream().anyMatch(node -> disks.of(node).good(chunk))
        || data.store().get(Chunk.key(chunk)).flatMap(Chunk::shardSet).stream()
            .anyMatch(
                coded ->
                    coded.shards().stream().filter(this::exists).count() >= coded.scheme().data());
  }

  /// A heartbeat: the node deals with its tasks as its mood is.
  void beat(int node) {
    Disk disk = disks.of(node);
    // Of a silent one, too: most surplus copies lie there, and it might be back at any moment.
    new NodeTasks()
        .deletes(data.store(), node, Long.MAX_VALUE, chunk -> false)
        .forEach(this::checkSurplus);
    if (!disk.up) {
      return;
    }
    data.done(new ConfirmTasks(node, delete(node), fetch(node)));
  }

  private List<ChunkId> delete(int node) {
    Disk disk = disks.of(node);
    List<ChunkId> deleted = new ArrayList<>();
    for (Garbage garbage : tasks.deletes(data.store(), node, Long.MAX_VALUE, chunk -> false)) {
      if (fails(disk)) {
        continue;
      }
      if (!lies(disk)) {
        disk.drop(garbage.chunk());
      }
      deleted.add(garbage.chunk());
      if (data.store().get(Chunk.key(garbage.chunk())).isPresent()) {
        assertTrue(
            files.keptWithout(NOBODY, files.whole(garbage.chunk())),
            () -> "the last copy is deleted: " + garbage);
      }
    }
    return deleted;
  }

  private List<ChunkReceipt> fetch(int node) {
    Disk disk = disks.of(node);
    List<ChunkReceipt> fetched = new ArrayList<>();
    for (NodeTasks.Fetch fetch : tasks.fetches(data.store(), node)) {
      ChunkId chunk = fetch.chunk().id();
      if (!fails(disk) && ((lies(disk) && feign(node, chunk)) || fetch(disk, fetch))) {
        fetched.add(files.receipt(node, fetch.placementGroup(), chunk));
      }
    }
    return fetched;
  }

  /// Whether the node has the chunk afterwards, as far as it knows.
  private boolean fetch(Disk disk, NodeTasks.Fetch fetch) {
    ChunkId chunk = fetch.chunk().id();
    if (!fetch.replace() && disk.chunks.contains(chunk)) {
      return !disk.other.contains(chunk); // not read to the end
    }
    boolean elsewhere =
        fetch.sources().stream().map(disks::of).anyMatch(source -> source.up && source.good(chunk))
            || fetch.rebuild().filter(this::possible).isPresent();
    boolean found = disk.good(chunk) || (elsewhere && disk.takes());
    if (found) {
      disk.take(chunk);
    }
    return found;
  }

  private boolean fails(Disk disk) {
    return disk.mood == Mood.FAILING && random.nextBoolean();
  }

  private boolean lies(Disk disk) {
    return disk.mood == Mood.IDLE || (disk.mood == Mood.LYING && random.nextBoolean());
  }

  /// A lie costs a copy like any loss, so it is told only if nothing that was promised goes with
  /// it.
  private boolean feign(int node, ChunkId chunk) {
    Disk disk = disks.of(node);
    boolean first = disk.feigned.add(chunk);
    boolean bearable = files.goodElsewhere(node, chunk);
    if (first && !bearable) {
      disk.feigned.remove(chunk);
    }
    return bearable;
  }

  /// P6: a copy goes only while as many full members as there are to be copies have been given the
  /// chunk. What has become of it there, the group may not know yet.
  private void checkSurplus(Garbage garbage) {
    if (data.store()
        .get(Chunk.key(garbage.chunk()))
        .filter(row -> !row.hasNoReplicas())
        .isEmpty()) {
      return;
    }
    PlacementGroup group = files.group(garbage.chunk());
    long holders =
        group.fullNodes().stream()
            .map(disks::of)
            .filter(disk -> disk.given(garbage.chunk()))
            .count();
    assertTrue(
        group.isStriped() || holders >= group.replicas(),
        () -> "a copy is deleted though too few others hold it: " + garbage + " of " + group);
  }

  private boolean possible(NodeTasks.Rebuild rebuild) {
    long readable =
        rebuild.shards().stream()
            .filter(
                shard ->
                    shard.holders().stream()
                        .map(disks::of)
                        .anyMatch(holder -> holder.up && holder.good(shard.chunk().id())))
            .count();
    return readable >= rebuild.coded().scheme().data();
  }
}
