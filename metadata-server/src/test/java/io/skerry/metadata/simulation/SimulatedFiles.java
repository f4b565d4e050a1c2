package io.skerry.metadata.simulation;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.erasure.AllocateStripe;
import io.skerry.metadata.command.erasure.CommitErasureCoding;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ErasureScheme;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// A client of a [SimulatedCluster] that writes and deletes single-chunk files.
final class SimulatedFiles {
  static final int LENGTH = 100;
  private static final int MIN_REPLICAS = 2;
  private static final ErasureScheme SCHEME = new ErasureScheme(2, 1);
  private static final int BLOCK_BYTES = 65_536;

  private final Random random;
  private final MetadataFixture fixture;
  private final SimulatedDisks disks;
  private final Deque<PendingWrite> uncommitted = new ArrayDeque<>();
  private final List<String> files = new ArrayList<>();
  private final long session;
  private int fileCount;

  /// A chunk that is stored but not yet committed.
  private record PendingWrite(Inode file, NewChunk chunk) {}

  SimulatedFiles(Random random, MetadataFixture fixture, SimulatedDisks disks) {
    this.random = random;
    this.fixture = fixture;
    this.disks = disks;
    this.session = fixture.openSession(MetadataFixture.ALICE);
  }

  boolean allCommitted() {
    return uncommitted.isEmpty();
  }

  /// Erasure-codes a random chunk if all nodes of the allocated stripe accept writes.
  void encode() {
    List<Chunk> eligible =
        fixture.store().all(Chunk.class).stream().filter(CommitErasureCoding::isEligible).toList();
    if (eligible.isEmpty()) {
      return;
    }
    Chunk chunk = eligible.get(random.nextInt(eligible.size()));
    AllocationRequest allocation =
        new AllocationRequest(session, 1, random.nextLong(), List.of(), 0);
    Outcome outcome =
        fixture.run(
            new AllocateStripe(
                MetadataFixture.ALICE, MetadataFixture.NAMESPACE, SCHEME, allocation));
    if (!(outcome instanceof Outcome.Done done)) {
      return;
    }
    List<ChunkReceipt> receipts = new ArrayList<>();
    for (int i = 0; i < done.chunks().size(); i++) {
      ChunkId shard = done.chunks().get(i);
      PlacementGroup group = group(shard);
      int node = group.writers().get(0);
      disks.lengths.put(shard, SCHEME.shardBytes(1, BLOCK_BYTES, i));
      if (disks.of(node).acceptsWrites()) {
        disks.of(node).chunks.add(shard);
        receipts.add(receipt(node, group, shard));
      }
    }
    if (receipts.size() == SCHEME.shards()) {
      var _ =
          fixture.run(
              new CommitErasureCoding(
                  MetadataFixture.ALICE,
                  session,
                  chunk.id(),
                  SCHEME,
                  receipts,
                  MetadataFixture.digests(done.chunks()),
                  fixture.nowMillis()));
    }
  }

  /// Returns whether the chunk is recoverable without `node`. Ignores replicas that may be about to
  /// be deleted: those on surplus members, and shards that a node has falsely reported as fetched.
  boolean isRecoverableWithout(int node, ChunkId chunk) {
    Optional<Chunk> row = fixture.store().get(Chunk.key(chunk));
    boolean hasReplica =
        row.filter(it -> !it.hasReplicas()).isEmpty()
            && group(chunk).members().stream()
                .filter(member -> member.node() != node && member.state() != State.SURPLUS)
                .anyMatch(member -> disks.of(member.node()).hasGoodReplica(chunk));
    return hasReplica
        || row.flatMap(Chunk::shardSet).stream()
            .anyMatch(shardSet ->
                shardSet.shards().stream()
                        .filter(it -> !disks.isFaked(it) && isRecoverableWithout(node, it))
                        .count()
                    >= shardSet.scheme().data());
  }

  /// Returns whether the data survives if the replica on `node` is lost or corrupted.
  boolean survivesReplicaLoss(int node, ChunkId chunk) {
    if (fixture.store().get(Chunk.key(chunk)).filter(row -> row.partOf().isPresent()).isPresent()) {
      return isRecoverableWithout(node, parentOrSelf(chunk));
    }
    return group(chunk).fullNodes().stream()
        .anyMatch(other -> other != node && disks.of(other).hasGoodReplica(chunk));
  }

  /// Returns the parent chunk of a shard, or the chunk itself if it is not a shard.
  ChunkId parentOrSelf(ChunkId chunk) {
    return fixture.store().get(Chunk.key(chunk)).flatMap(Chunk::partOf).orElse(chunk);
  }

  /// Returns all chunks that are committed or waiting to be committed.
  List<ChunkId> chunks() {
    List<ChunkId> chunks = new ArrayList<>();
    fixture.store().all(Chunk.class).forEach(chunk -> chunks.add(chunk.id()));
    uncommitted.forEach(chunk -> chunks.add(chunk.chunk().chunk()));
    return chunks;
  }

  PlacementGroup group(ChunkId chunk) {
    int pg =
        fixture
            .store()
            .get(Chunk.key(chunk))
            .map(Chunk::pg)
            .orElseGet(
                () -> fixture.store().get(Allocation.key(session, chunk)).orElseThrow().pg());
    return fixture.store().get(PlacementGroup.key(pg)).orElseThrow();
  }

  /// Writes a chunk to some members of its placement group, without committing it.
  void write() {
    String path = "f" + ++fileCount;
    List<ChunkId> chunks;
    try {
      chunks = fixture.allocateChunks(MetadataFixture.ALICE, session, 1);
    } catch (AssertionError e) {
      return; // no placement group has enough members up
    }
    ChunkId chunk = chunks.get(0);
    PlacementGroup group = group(chunk);
    List<ChunkReceipt> receipts = new ArrayList<>();
    for (int node : group.writers()) {
      if (disks.of(node).acceptsWrites() && random.nextInt(5) > 0) {
        disks.of(node).chunks.add(chunk);
        receipts.add(receipt(node, group, chunk));
      }
    }
    if (receipts.size() >= MIN_REPLICAS) {
      Inode file = fixture.createFile(MetadataFixture.ALICE, path, 0644);
      uncommitted.add(new PendingWrite(file, new NewChunk(0, chunk, LENGTH, receipts)));
      files.add(path);
    }
  }

  ChunkReceipt receipt(int node, PlacementGroup group, ChunkId chunk) {
    return new ChunkReceipt(
        MetadataFixture.INCARNATION,
        group.id(),
        group.epoch(),
        node,
        chunk,
        disks.length(chunk),
        (int) chunk.low());
  }

  void commit() {
    if (!uncommitted.isEmpty()) {
      PendingWrite next = uncommitted.remove();
      var _ =
          fixture.run(fixture.commit(MetadataFixture.ALICE, session, next.file(), next.chunk()));
    }
  }

  void delete() {
    if (!files.isEmpty() && uncommitted.isEmpty()) {
      String path = files.remove(random.nextInt(files.size()));
      fixture.runOk(new Unlink(fixture.tick(), MetadataFixture.ALICE, MetadataFixture.at(path)));
      fixture.runOk(new PurgeStep(fixture.tick(), 100, PurgeStep.Start.BEGINNING));
    }
  }
}
