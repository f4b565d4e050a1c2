package io.skerry.metadata.simulation;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.erasure.AllocateStripe;
import io.skerry.metadata.command.erasure.CommitErasureCoding;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.State;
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

/// A client of the simulated cluster that writes and deletes files of one chunk.
final class RepairFiles {
  static final int LENGTH = 100;
  private static final int MIN_REPLICAS = 2;
  private static final ErasureScheme CODING = new ErasureScheme(2, 1);
  private static final int BLOCK_BYTES = 65_536;

  private final Random random;
  private final Scene data;
  private final RepairDisks disks;
  private final Deque<Written> written = new ArrayDeque<>();
  private final List<String> files = new ArrayList<>();
  private final long session;
  private int names;

  /// A chunk on the disks that is not yet committed.
  private record Written(Inode file, NewChunk chunk) {}

  RepairFiles(Random random, Scene data, RepairDisks disks) {
    this.random = random;
    this.data = data;
    this.disks = disks;
    this.session = data.session(Scene.ALICE);
  }

  /// Whether nothing waits for its commit.
  boolean allCommitted() {
    return written.isEmpty();
  }

  /// Cuts a chunk into fragments, if every node of a stripe is there.
  void code() {
    List<Chunk> codable =
        data.store().all(Chunk.class).stream().filter(CommitErasureCoding::isEligible).toList();
    if (codable.isEmpty()) {
      return;
    }
    Chunk chunk = codable.get(random.nextInt(codable.size()));
    AllocationRequest demand = new AllocationRequest(session, 1, random.nextLong(), List.of(), 0);
    Outcome places = data.run(new AllocateStripe(Scene.ALICE, Scene.NAMESPACE, CODING, demand));
    if (!(places instanceof Outcome.Done done)) {
      return;
    }
    List<ChunkReceipt> receipts = new ArrayList<>();
    for (int i = 0; i < done.chunks().size(); i++) {
      ChunkId shard = done.chunks().get(i);
      PlacementGroup group = group(shard);
      int node = group.writers().get(0);
      disks.lengths.put(shard, CODING.shardBytes(1, BLOCK_BYTES, i));
      if (disks.of(node).takes()) {
        disks.of(node).chunks.add(shard);
        receipts.add(receipt(node, group, shard));
      }
    }
    if (receipts.size() == CODING.shards()) {
      var _ =
          data.run(
              new CommitErasureCoding(
                  Scene.ALICE, session, chunk.id(), CODING, receipts, data.nowMillis()));
    }
  }

  /// Whether enough is left of a chunk on other disks than that of one node, as long as nobody
  /// gives it up there. The one copy of a fragment is given up on the word of who feigns to have
  /// it.
  boolean keptWithout(int node, ChunkId chunk) {
    Optional<Chunk> row = data.store().get(Chunk.key(chunk));
    boolean whole =
        row.filter(Chunk::hasNoReplicas).isEmpty()
            && group(chunk).members().stream()
                .filter(member -> member.node() != node && member.state() != State.SURPLUS)
                .anyMatch(member -> disks.of(member.node()).good(chunk));
    return whole
        || row.flatMap(Chunk::shardSet).stream()
            .anyMatch(
                coded ->
                    coded.shards().stream()
                            .filter(it -> !disks.feigned(it) && keptWithout(node, it))
                            .count()
                        >= coded.scheme().data());
  }

  /// Whether a chunk survives it if what one node has of it is bad, or nothing.
  boolean goodElsewhere(int node, ChunkId chunk) {
    if (data.store().get(Chunk.key(chunk)).filter(row -> row.partOf().isPresent()).isPresent()) {
      return keptWithout(node, whole(chunk));
    }
    return group(chunk).fullNodes().stream()
        .anyMatch(other -> other != node && disks.of(other).good(chunk));
  }

  /// The chunk itself, or that which it is a fragment of.
  ChunkId whole(ChunkId chunk) {
    return data.store().get(Chunk.key(chunk)).flatMap(Chunk::partOf).orElse(chunk);
  }

  /// Every chunk that somebody counts on.
  List<ChunkId> chunks() {
    List<ChunkId> chunks = new ArrayList<>();
    data.store().all(Chunk.class).forEach(chunk -> chunks.add(chunk.id()));
    written.forEach(chunk -> chunks.add(chunk.chunk().chunk()));
    return chunks;
  }

  PlacementGroup group(ChunkId chunk) {
    int pg =
        data.store()
            .get(Chunk.key(chunk))
            .map(Chunk::pg)
            .orElseGet(() -> data.store().get(Allocation.key(session, chunk)).orElseThrow().pg());
    return data.store().get(PlacementGroup.key(pg)).orElseThrow();
  }

  /// Some members of the chunk's group take it. The commit comes later, or never.
  void write() {
    String path = "f" + ++names;
    List<ChunkId> chunks;
    try {
      chunks = data.chunks(Scene.ALICE, session, 1);
    } catch (AssertionError e) {
      return; // no group has enough members up
    }
    ChunkId chunk = chunks.get(0);
    PlacementGroup group = group(chunk);
    List<ChunkReceipt> receipts = new ArrayList<>();
    for (int node : group.writers()) {
      if (disks.of(node).takes() && random.nextInt(5) > 0) {
        disks.of(node).chunks.add(chunk);
        receipts.add(receipt(node, group, chunk));
      }
    }
    if (receipts.size() >= MIN_REPLICAS) {
      Inode file = data.file(Scene.ALICE, path, 0644);
      written.add(new Written(file, new NewChunk(0, chunk, LENGTH, receipts)));
      files.add(path);
    }
  }

  ChunkReceipt receipt(int node, PlacementGroup group, ChunkId chunk) {
    return new ChunkReceipt(
        Scene.INCARNATION,
        group.id(),
        group.epoch(),
        node,
        chunk,
        disks.length(chunk),
        (int) chunk.low());
  }

  void commit() {
    if (!written.isEmpty()) {
      Written next = written.remove();
      var _ = data.run(data.commit(Scene.ALICE, session, next.file(), next.chunk()));
    }
  }

  void delete() {
    if (!files.isEmpty() && written.isEmpty()) {
      String path = files.remove(random.nextInt(files.size()));
      data.done(new Unlink(data.tick(), Scene.ALICE, Scene.at(path)));
      data.done(new PurgeStep(data.tick(), 100, PurgeStep.Start.BEGINNING));
    }
  }
}
