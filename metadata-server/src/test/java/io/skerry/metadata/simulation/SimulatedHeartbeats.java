package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.command.replication.ReplaceCorruptReplicas;
import io.skerry.metadata.command.replication.ReplaceCorruptReplicas.Replica;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.simulation.SimulatedDisks.Disk;
import io.skerry.metadata.simulation.SimulatedDisks.FaultMode;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Executes fetch and delete tasks on the storage nodes of a [SimulatedCluster].
final class SimulatedHeartbeats {
  private static final int NO_NODE = 0;

  private final AtomicLong nanos = new AtomicLong();
  private final NodeTasks tasks = new NodeTasks(nanos::get);
  private final Random random;
  private final MetadataFixture fixture;
  private final SimulatedDisks disks;
  private final SimulatedFiles files;

  SimulatedHeartbeats(
      Random random, MetadataFixture fixture, SimulatedDisks disks, SimulatedFiles files) {
    this.random = random;
    this.fixture = fixture;
    this.disks = disks;
    this.files = files;
  }

  /// Returns whether a good replica of the chunk exists, or enough shards to rebuild it.
  boolean isRecoverable(ChunkId chunk) {
    return disks.nodes().stream().anyMatch(node -> disks.of(node).hasGoodReplica(chunk))
        || fixture.store().get(Chunk.key(chunk)).flatMap(Chunk::shardSet).stream()
            .anyMatch(shardSet ->
                shardSet.shards().stream().filter(this::isRecoverable).count()
                    >= shardSet.scheme().data());
  }

  /// Simulates one heartbeat. The node handles its tasks according to its fault mode.
  void heartbeat(int node) {
    Disk disk = disks.of(node);
    // Check down nodes too: they have most of the surplus replicas and can return at any time.
    new NodeTasks()
        .deletes(fixture.store(), node, Long.MAX_VALUE, chunk -> false)
        .forEach(this::checkSurplus);
    if (!disk.up) {
      return;
    }
    fixture.runOk(new ConfirmTasks(node, delete(node), fetch(node)));
    readBack(node);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
  }

  /// A node that faked a fetch also fakes its read-back.
  private void readBack(int node) {
    Disk disk = disks.of(node);
    Set<ChunkId> intact = new TreeSet<>();
    for (NodeTasks.Fetch task : tasks.readBacks(fixture.store(), node, Set.of())) {
      Chunk chunk = task.chunk();
      if (disk.hasGoodReplica(chunk.id()) || disk.faked.contains(chunk.id())) {
        intact.add(chunk.id());
      } else {
        fixture.runOk(
            new ReplaceCorruptReplicas(
                node, List.of(new ReplaceCorruptReplicas.Replica(chunk.pg(), chunk.id()))));
      }
    }
    var _ = tasks.readBacks(fixture.store(), node, intact);
  }

  private List<Replica> delete(int node) {
    Disk disk = disks.of(node);
    List<Replica> deleted = new ArrayList<>();
    for (Garbage garbage : tasks.deletes(fixture.store(), node, Long.MAX_VALUE, chunk -> false)) {
      if (shouldFail(disk)) {
        continue;
      }
      if (!shouldMisreport(disk)) {
        disk.drop(garbage.chunk());
      }
      deleted.add(new Replica(garbage.pg(), garbage.chunk()));
      if (fixture.store().get(Chunk.key(garbage.chunk())).isPresent()) {
        assertTrue(
            files.isRecoverableWithout(NO_NODE, files.parentOrSelf(garbage.chunk())),
            () -> "deleted the last replica: " + garbage);
      }
    }
    return deleted;
  }

  private List<ChunkReceipt> fetch(int node) {
    Disk disk = disks.of(node);
    List<ChunkReceipt> fetched = new ArrayList<>();
    for (NodeTasks.Fetch fetch : tasks.fetches(fixture.store(), node)) {
      ChunkId chunk = fetch.chunk().id();
      if (!shouldFail(disk)
          && ((shouldMisreport(disk) && tryFakeFetch(node, chunk)) || fetch(disk, fetch))) {
        fetched.add(files.receipt(node, fetch.placementGroup(), chunk));
      }
    }
    return fetched;
  }

  /// Returns whether the node reports the fetch as successful.
  private boolean fetch(Disk disk, NodeTasks.Fetch fetch) {
    ChunkId chunk = fetch.chunk().id();

    boolean sourceAvailable =
        fetch.sources().stream()
                .map(disks::of)
                .anyMatch(source -> source.up && source.hasGoodReplica(chunk))
            || fetch.rebuild().filter(this::canRebuild).isPresent();
    boolean found = disk.hasGoodReplica(chunk) || (sourceAvailable && disk.acceptsWrites());
    if (found) {
      disk.store(chunk);
    }
    return found;
  }

  private boolean shouldFail(Disk disk) {
    return disk.faultMode == FaultMode.FAILING && random.nextBoolean();
  }

  private boolean shouldMisreport(Disk disk) {
    return disk.faultMode == FaultMode.FAKES_TASKS
        || (disk.faultMode == FaultMode.BYZANTINE && random.nextBoolean());
  }

  /// Falsely confirms a fetch. This is equivalent to losing a replica, so it is done only if the
  /// data survives.
  private boolean tryFakeFetch(int node, ChunkId chunk) {
    Disk disk = disks.of(node);
    boolean first = disk.faked.add(chunk);
    boolean survivable = files.survivesReplicaLoss(node, chunk);
    if (first && !survivable) {
      disk.faked.remove(chunk);
    }
    return survivable;
  }

  /// P6: a replica may be deleted only if the required number of full members have received the
  /// chunk. They may have lost it since, which the metadata group may not have detected yet.
  private void checkSurplus(Garbage garbage) {
    if (fixture.store().get(Chunk.key(garbage.chunk())).filter(Chunk::hasReplicas).isEmpty()) {
      return;
    }
    PlacementGroup group = files.group(garbage.chunk());
    long holders =
        group.fullNodes().stream()
            .map(disks::of)
            .filter(disk -> disk.hasReceived(garbage.chunk()))
            .count();
    assertTrue(
        group.isStriped() || holders >= group.replicas(),
        () -> "deleting a replica of an under-replicated chunk: " + garbage + " of " + group);
  }

  private boolean canRebuild(NodeTasks.Rebuild rebuild) {
    long readable =
        rebuild.shards().stream()
            .filter(shard ->
                shard.holders().stream()
                    .map(disks::of)
                    .anyMatch(holder -> holder.up && holder.hasGoodReplica(shard.chunk().id())))
            .count();
    return readable >= rebuild.coded().scheme().data();
  }
}
