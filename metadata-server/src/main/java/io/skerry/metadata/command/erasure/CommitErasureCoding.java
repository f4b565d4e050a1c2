package io.skerry.metadata.command.erasure;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.chunk.Relocations;
import io.skerry.metadata.rules.chunk.WriteQuorumCheck;
import io.skerry.metadata.rules.extent.ChunkCommitter;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.content.ContentKind;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ChunkSalt;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;

/// Commits a chunk's shards. References to the chunk do not change. Its replicas become garbage
/// unless a backup may need them. Restricted to workers, because the metadata server cannot verify
/// the data. Outcome: 1 if the replicas will be deleted, otherwise 0.
///
/// @param receipts one per shard, data shards first, with verified MACs
/// @param digests one per shard, computed by the worker
/// @param replicasUntilMillis earliest deletion time of the replicas, which lets current readers
///   finish
public record CommitErasureCoding(
    Caller caller,
    long session,
    ChunkId chunk,
    ErasureScheme scheme,
    List<ChunkReceipt> receipts,
    List<CiphertextDigest> digests,
    long replicasUntilMillis)
    implements ClientCommand {
  /// Each shard is stored on one node.
  private static final Namespace.Policy SINGLE_REPLICA = new Namespace.Policy(1, 1, 0, 0);

  public CommitErasureCoding {
    receipts = List.copyOf(receipts);
    digests = List.copyOf(digests);
  }

  /// Returns whether the chunk is live, replicated and not yet erasure-coded.
  public static boolean isEligible(Chunk chunk) {
    return chunk.liveBytes() > 0
        && chunk.hasReplicas()
        && chunk.shardSet().isEmpty()
        && chunk.partOf().isEmpty();
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.AUXILIARY_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ChunkAllocation.requireSession(state, caller, session);
    Chunk parent =
        state
            .get(Chunk.key(chunk))
            .filter(CommitErasureCoding::isEligible)
            .orElseThrow(() -> new RejectedException(ErrorCode.STALE));
    requireStripe();
    int blockBytes =
        state.get(Namespace.key(parent.namespace())).orElseThrow().policy().blockBytes();
    int blocks = BlockLayout.blocks(parent.length(), blockBytes);
    for (int i = 0; i < receipts.size(); i++) {
      commitShard(state, parent, i, scheme.shardBytes(blocks, blockBytes, i));
    }
    Optional<BackupPins> pins =
        state.get(BackupPins.singletonKey()).filter(row -> row.covers(parent.id()));
    long backup = pins.map(BackupPins::newest).orElse(0L);
    Chunk.ShardSet shardSet = new Chunk.ShardSet(scheme, receipts.get(0).chunk(), backup);
    state.put(parent.withShards(shardSet, /* keepReplicas= */ backup != 0));
    state.add(Counter.Kind.ERASURE_CODED_BYTES, parent.namespace(), parent.length());
    if (backup == 0) {
      GarbageRows.discard(state, parent, replicasUntilMillis);
    }
    return Outcome.done(backup == 0 ? 1L : 0L);
  }

  private void requireStripe() throws RejectedException {
    boolean stripe = receipts.size() == scheme.shards() && digests.size() == scheme.shards();
    for (int i = 1; stripe && i < receipts.size(); i++) {
      ChunkId before = receipts.get(i - 1).chunk();
      stripe = receipts.get(i).chunk().equals(new ChunkId(before.high(), before.low() + 1));
    }
    long nodes = receipts.stream().map(ChunkReceipt::node).distinct().count();
    if (!stripe || nodes != receipts.size()) {
      throw new RejectedException(
          ErrorCode.NOT_ENOUGH_REPLICAS,
          ("Chunk %s: got %d receipts from %d nodes, but %s needs one per shard, each"
                  + " from a different node")
              .formatted(chunk, receipts.size(), nodes, scheme));
    }
  }

  private void commitShard(Overlay state, Chunk parent, int shard, int length)
      throws RejectedException {
    ChunkReceipt receipt = receipts.get(shard);
    Allocation allocation =
        state
            .get(Allocation.key(session, receipt.chunk()))
            .filter(row -> row.namespace() == parent.namespace() && row.isChunk())
            .orElseThrow(() -> ChunkCommitter.notAllocated(receipt.chunk()));
    long incarnation = state.clusterIdentity().incarnation();
    WriteQuorumCheck.Verified verified =
        new WriteQuorumCheck(state, incarnation, SINGLE_REPLICA)
            .verify(allocation, new NewChunk(0, receipt.chunk(), length, List.of(receipt)));
    if (verified.group().closed() || !verified.missing().isEmpty()) {
      // If the membership is changing, a retry is cheaper than tracking the missing shard.
      throw new RejectedException(ErrorCode.STALE_EPOCH, "The stripe has changed");
    }
    state.delete(allocation.key());
    state.put(
        new Chunk(
            receipt.chunk(),
            parent.namespace(),
            verified.group().id(),
            verified.group().epoch(),
            0,
            length,
            verified.checksum(),
            1,
            parent.committedAtMillis(),
            Optional.empty(),
            Optional.of(parent.id()),
            0,
            ChunkSalt.NONE,
            digests.get(shard),
            List.of(),
            Math.max(1, (int) ((long) length * parent.storedBytes() / parent.length())),
            List.of(),
            ContentKind.PLAIN));
    Relocations.startUnlessSuited(state, parent.namespace(), verified.group());
  }
}
