package io.skerry.metadata.rules.extent;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.rules.chunk.ChunkReferences;
import io.skerry.metadata.rules.chunk.InlineCheck;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.chunk.Relocations;
import io.skerry.metadata.rules.chunk.Reservations;
import io.skerry.metadata.rules.chunk.WriteQuorumCheck;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.content.ContentKind;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Converts a session's allocations into committed chunks. The caller adds the extents that
/// reference them.
///
/// @param fileKey ID of the key that encrypted the chunks
public record ChunkCommitter(
    Overlay state, long session, int namespace, long fileKey, long nowNanos) {
  /// Commits a chunk, which must be allocated to the session and have enough replicas.
  ///
  /// @param fileBytes the file size including this chunk
  public void commit(NewChunk chunk, long fileBytes) throws RejectedException {
    Allocation allocation =
        state
            .get(Allocation.key(session, chunk.chunk()))
            .filter(row -> row.namespace() == namespace && row.isChunk())
            .orElseThrow(() -> notAllocated(chunk.chunk()));
    Namespace.Policy policy = state.get(Namespace.key(namespace)).orElseThrow().policy();
    Chunk row =
        chunk.inline().isPresent()
            ? commitInline(policy, chunk, fileBytes)
            : commitReplicated(policy, chunk, allocation);
    Reservations.remove(state, allocation);
    state.put(row);
    ChunkReferences.adjustKeyReferences(state, namespace, fileKey, 1);
  }

  /// Verifies the write quorum and records a missing replica for each member without a receipt.
  private Chunk commitReplicated(Namespace.Policy policy, NewChunk chunk, Allocation allocation)
      throws RejectedException {
    long incarnation = state.clusterIdentity().incarnation();
    WriteQuorumCheck.Verified replicas =
        new WriteQuorumCheck(state, incarnation, policy).verify(allocation, chunk);
    int pg = allocation.pg();
    for (int node : replicas.missing()) {
      long generation = state.counter(Counter.Kind.GENERATION, namespace);
      state.put(new MissingReplica(node, pg, chunk.chunk(), /* replace= */ false, generation));
    }
    Relocations.startUnlessSuited(state, namespace, replicas.group());
    Chunk row = row(chunk, pg, replicas.group().epoch(), replicas.checksum());
    long maxBytes = BlockLayout.encryptedBytes(chunk.length(), policy.blockBytes());
    return chunk.storedBytes() > 0 && chunk.storedBytes() <= maxBytes
        ? row.withStoredBytes(chunk.storedBytes())
        : row;
  }

  /// Validates and stores the data of an inline chunk.
  private Chunk commitInline(Namespace.Policy policy, NewChunk chunk, long fileBytes)
      throws RejectedException {
    NewChunk.Inline inline = chunk.inline().orElseThrow();
    new InlineCheck(state, policy).verify(chunk, inline, fileBytes);
    state.put(new InlineBytes(chunk.chunk(), inline.encrypted()));
    state.add(Counter.Kind.INLINE_BYTES, 0, chunk.length());
    return row(chunk, Chunk.NO_GROUP, 0, inline.checksum());
  }

  private Chunk row(NewChunk chunk, int pg, int epoch, int checksum) {
    int length = chunk.length();
    return new Chunk(
        chunk.chunk(),
        namespace,
        pg,
        epoch,
        fileKey,
        length,
        checksum,
        length,
        TimeUnit.NANOSECONDS.toMillis(nowNanos),
        Optional.empty(),
        Optional.empty(),
        0,
        chunk.salt(),
        chunk.ciphertextDigest(),
        List.of(),
        length,
        List.of(),
        chunk.contentKind() == ContentKind.PLAIN || state.hasFormat(FormatLevel.RELEASE_0_2)
            ? chunk.contentKind()
            : ContentKind.PLAIN);
  }

  public static RejectedException notAllocated(ChunkId chunk) {
    return new RejectedException(
        ErrorCode.NOT_ALLOCATED,
        "Chunk "
            + chunk
            + " is not allocated to this session; if the client's session expired or an"
            + " administrator evicted it, write the data again");
  }
}
