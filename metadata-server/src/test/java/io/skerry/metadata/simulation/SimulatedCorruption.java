package io.skerry.metadata.simulation;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.replication.ReplaceCorruptReplicas;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.simulation.SimulatedDisks.Disk;
import io.skerry.metadata.simulation.SimulatedDisks.FaultMode;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// Injects bit rot into a [SimulatedCluster] and simulates the scrubs that detect it.
final class SimulatedCorruption {
  private final Random random;
  private final MetadataFixture fixture;
  private final SimulatedDisks disks;
  private final SimulatedFiles files;

  SimulatedCorruption(
      Random random, MetadataFixture fixture, SimulatedDisks disks, SimulatedFiles files) {
    this.random = random;
    this.fixture = fixture;
    this.disks = disks;
    this.files = files;
  }

  /// Corrupts a random replica on the node, provided that the data stays recoverable.
  void inject(int node) {
    List<Chunk> chunks =
        fixture.store().all(Chunk.class).stream().filter(Chunk::hasReplicas).toList();
    if (chunks.isEmpty()) {
      return;
    }
    ChunkId chunk = chunks.get(random.nextInt(chunks.size())).id();
    if (disks.of(node).chunks.contains(chunk) && files.survivesReplicaLoss(node, chunk)) {
      disks.of(node).corrupt.add(chunk);
    }
  }

  /// Reports the node's corrupt replicas. A Byzantine node also reports good ones.
  void report(int node) {
    Disk disk = disks.of(node);
    Stream<ChunkId> falseReports =
        disk.faultMode == FaultMode.BYZANTINE
            ? disk.chunks.stream().filter(any -> random.nextInt(4) == 0)
            : Stream.empty();
    List<ReplaceCorruptReplicas.Replica> found =
        Stream.concat(disk.corrupt.stream(), falseReports)
            .filter(chunk ->
                fixture.store().get(Chunk.key(chunk)).filter(Chunk::hasReplicas).isPresent())
            .map(chunk -> new ReplaceCorruptReplicas.Replica(files.group(chunk).id(), chunk))
            .toList();
    if (!found.isEmpty()) {
      fixture.runOk(new ReplaceCorruptReplicas(node, found));
    }
  }

  /// Returns whether no full member has a corrupt replica of a live chunk.
  boolean isRepaired() {
    return fixture.store().all(Chunk.class).stream()
        .filter(Chunk::hasReplicas)
        .allMatch(chunk ->
            files.group(chunk.id()).fullNodes().stream()
                .noneMatch(node -> disks.of(node).corrupt.contains(chunk.id())));
  }
}
