package io.skerry.metadata.command.erasure;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.BackupPins;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.chunk.WriteQuorumCheck;
import io.skerry.metadata.rules.extent.ChunkCommitter;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;

/// Commits a chunk's shards. References to the chunk do not change. Its replicas become garbage
/// unless a backup may need them. Restricted to workers, because the metadata server cannot verify
/// the data. Outcome: 1 if the replicas will be deleted, otherwise 0.
///
/// @param receipts one per shard, data shards first, with verified MACs
/// @param replicasUntilMillis earliest deletion time of the replicas, which lets current readers
///   finish
public record CommitErasureCoding(
    Caller caller,
    long session,
    ChunkId chunk,
    ErasureScheme coding,
    List<ChunkReceipt> receipts,
    long replicasUntilMillis)
    implements Command {
  /// Each shard is stored on one node.
  private static final Namespace.Policy ALONE = new Namespace.Policy(1, 1, 0, 0);

  public CommitErasureCoding {
    receipts = List.copyOf(receipts);
  }

  /// Returns whether the chunk is live, replicated and not yet erasure-coded.
  public static boolean codable(Chunk chunk) {
    return chunk.liveBytes() > 0
        && !chunk.placeless()
        && chunk.coded().isEmpty()
        && chunk.partOf().isEmpty();
  }

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    ChunkAllocation.requireSession(state, caller, session);
    Chunk whole =
        state
            .get(Chunk.key(chunk))
            .filter(CommitErasureCoding::codable)
            .orElseThrow(() -> new RejectedException(ErrorCode.STALE));
    requireStripe();
    int blockBytes =
        state.get(Namespace.key(whole.namespace())).orElseThrow().policy().blockBytes();
    int blocks = BlockLayout.blocks(whole.length(), blockBytes);
    for (int i = 0; i < receipts.size(); i++) {
      take(state, whole, receipts.get(i), coding.shardBytes(blocks, blockBytes, i));
    }
    Optional<BackupPins> holds = state.get(BackupPins.only()).filter(row -> row.covers(whole.id()));
    long backup = holds.map(BackupPins::newest).orElse(0L);
    Chunk.Coded coded = new Chunk.Coded(coding, receipts.get(0).chunk(), backup);
    state.put(whole.withShards(coded, /* keepReplicas= */ backup != 0));
    state.add(Counter.Kind.CODED_BYTES, whole.namespace(), whole.length());
    if (backup == 0) {
      GarbageRows.discard(state, whole, replicasUntilMillis);
    }
    return Outcome.done(backup == 0 ? 1L : 0L);
  }

  private void requireStripe() throws RejectedException {
    boolean stripe = receipts.size() == coding.shards();
    for (int i = 1; stripe && i < receipts.size(); i++) {
      ChunkId before = receipts.get(i - 1).chunk();
      stripe = receipts.get(i).chunk().equals(new ChunkId(before.high(), before.low() + 1));
    }
    long nodes = receipts.stream().map(ChunkReceipt::node).distinct().count();
    if (!stripe || nodes != receipts.size()) {
      throw new RejectedException(
          ErrorCode.NOT_ENOUGH_COPIES,
          "Chunk %s: got %d receipts from %d nodes, but %s needs one per shard, each from a different node"
              .formatted(chunk, receipts.size(), nodes, coding));
    }
  }

  private void take(Overlay state, Chunk whole, ChunkReceipt receipt, int length)
      throws RejectedException {
    Allocation allocation =
        state
            .get(Allocation.key(session, receipt.chunk()))
            .filter(row -> row.namespace() == whole.namespace() && row.isChunk())
            .orElseThrow(() -> ChunkCommitter.notAllocated(receipt.chunk()));
    long incarnation = state.get(ClusterIdentity.only()).orElseThrow().incarnation();
    WriteQuorumCheck.Verified kept =
        new WriteQuorumCheck(state, incarnation, ALONE)
            .verify(allocation, new NewChunk(0, receipt.chunk(), length, List.of(receipt)));
    if (kept.group().closed() || !kept.missing().isEmpty()) {
      // If the membership is changing, a retry is cheaper than tracking the missing shard.
      throw new RejectedException(ErrorCode.STALE_EPOCH, "The stripe has changed");
    }
    state.delete(allocation.key());
    state.put(
        new Chunk(
            receipt.chunk(),
            whole.namespace(),
            kept.group().id(),
            kept.group().epoch(),
            0,
            length,
            kept.checksum(),
            1,
            whole.bornMillis(),
            Optional.empty(),
            Optional.of(whole.id())));
  }
}
