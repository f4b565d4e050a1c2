package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.chunk.DerivedRow;
import io.skerry.metadata.model.chunk.ErasureIndex;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.PendingDeletion;
import io.skerry.metadata.model.chunk.PlacedChunk;
import io.skerry.metadata.model.chunk.PlacementGroupTotal;
import io.skerry.proto.stored.ErasureIndexRow;
import io.skerry.proto.stored.MemberBacklogRow;
import io.skerry.proto.stored.PendingDeletionRow;
import io.skerry.proto.stored.PlacedChunkRow;
import io.skerry.proto.stored.PlacementGroupTotalRow;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;

/// Converts [DerivedRow]s to and from protobuf.
final class IndexRows {
  private IndexRows() {}

  static MessageLite message(DerivedRow row) {
    return switch (row) {
      case PlacedChunk r ->
          PlacedChunkRow.newBuilder()
              .setPg(r.pg())
              .setHigh(r.id().high())
              .setLow(r.id().low())
              .setEpoch(r.epoch())
              .setLength(r.length())
              .setChecksum(r.checksum())
              .build();
      case PlacementGroupTotal r ->
          PlacementGroupTotalRow.newBuilder()
              .setPg(r.pg())
              .setChunks(r.chunks())
              .setDigestHigh(r.digest().high())
              .setDigestLow(r.digest().low())
              .setBytes(r.bytes())
              .build();
      case PendingDeletion r ->
          PendingDeletionRow.newBuilder()
              .setNode(r.node())
              .setPg(r.pg())
              .setHigh(r.chunk().high())
              .setLow(r.chunk().low())
              .setNotBeforeMillis(r.notBeforeMillis())
              .build();
      case MemberBacklog r ->
          MemberBacklogRow.newBuilder()
              .setNode(r.node())
              .setPg(r.pg())
              .setMissing(r.missing())
              .setCorrupt(r.corrupt())
              .setDeletions(r.deletions())
              .build();
      case ErasureIndex r ->
          ErasureIndexRow.newBuilder()
              .setStage(r.stage().number())
              .setNamespace(r.namespace())
              .setCommittedAtMillis(r.committedAtMillis())
              .setHigh(r.chunk().high())
              .setLow(r.chunk().low())
              .build();
    };
  }

  static Row row(PlacedChunkRow r) {
    return new PlacedChunk(
        r.getPg(),
        new ChunkId(r.getHigh(), r.getLow()),
        r.getEpoch(),
        r.getLength(),
        r.getChecksum());
  }

  static Row row(PlacementGroupTotalRow r) {
    return new PlacementGroupTotal(
        r.getPg(),
        new ChunkDigest(r.getChunks(), r.getDigestHigh(), r.getDigestLow()),
        r.getBytes());
  }

  static Row row(PendingDeletionRow r) {
    return new PendingDeletion(
        r.getNode(), r.getPg(), new ChunkId(r.getHigh(), r.getLow()), r.getNotBeforeMillis());
  }

  static Row row(MemberBacklogRow r) {
    return new MemberBacklog(
        r.getNode(), r.getPg(), r.getMissing(), r.getCorrupt(), r.getDeletions());
  }

  static Row row(ErasureIndexRow r) {
    return new ErasureIndex(
        ErasureIndex.Stage.ofNumber(r.getStage()),
        r.getNamespace(),
        r.getCommittedAtMillis(),
        new ChunkId(r.getHigh(), r.getLow()));
  }
}
