package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.chunk.DerivedRow;
import io.skerry.metadata.model.chunk.ErasureIndex;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.PackUsage;
import io.skerry.metadata.model.chunk.PackedChunk;
import io.skerry.metadata.model.chunk.PendingDeletion;
import io.skerry.metadata.model.chunk.PlacedChunk;
import io.skerry.metadata.model.chunk.PlacementGroupTotal;
import io.skerry.metadata.model.chunk.ShareIndex;
import io.skerry.metadata.model.chunk.Tier;
import io.skerry.metadata.model.chunk.TierIndex;
import io.skerry.metadata.model.chunk.TierTotal;
import io.skerry.proto.stored.ErasureIndexRow;
import io.skerry.proto.stored.MemberBacklogRow;
import io.skerry.proto.stored.PackUsageRow;
import io.skerry.proto.stored.PackedChunkRow;
import io.skerry.proto.stored.PendingDeletionRow;
import io.skerry.proto.stored.PlacedChunkRow;
import io.skerry.proto.stored.PlacementGroupTotalRow;
import io.skerry.proto.stored.TierIndexRow;
import io.skerry.proto.stored.TierTotalRow;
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
              .setStoredBytes(r.storedBytes())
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
      case TierIndex r -> message(r);
      case TierTotal r -> message(r);
      case PackedChunk r -> message(r);
      case PackUsage r -> message(r);
      case ShareIndex r -> SharingRows.message(r);
      case ErasureIndex r -> message(r);
    };
  }

  private static MessageLite message(ErasureIndex r) {
    return ErasureIndexRow.newBuilder()
        .setStage(r.stage().number())
        .setNamespace(r.namespace())
        .setCommittedAtMillis(r.committedAtMillis())
        .setHigh(r.chunk().high())
        .setLow(r.chunk().low())
        .build();
  }

  private static MessageLite message(TierIndex r) {
    return TierIndexRow.newBuilder()
        .setNamespace(r.namespace())
        .setLocal(r.tier().local())
        .addAllStores(r.tier().stores())
        .setCommittedAtMillis(r.committedAtMillis())
        .setHigh(r.chunk().high())
        .setLow(r.chunk().low())
        .setLength(r.length())
        .build();
  }

  private static MessageLite message(TierTotal r) {
    return TierTotalRow.newBuilder()
        .setNamespace(r.namespace())
        .setLocal(r.tier().local())
        .addAllStores(r.tier().stores())
        .setChunks(r.chunks())
        .setBytes(r.bytes())
        .build();
  }

  private static MessageLite message(PackedChunk r) {
    return PackedChunkRow.newBuilder()
        .setPackHigh(r.pack().high())
        .setPackLow(r.pack().low())
        .setHigh(r.chunk().high())
        .setLow(r.chunk().low())
        .setBytes(r.bytes())
        .build();
  }

  private static MessageLite message(PackUsage r) {
    return PackUsageRow.newBuilder()
        .setHigh(r.pack().high())
        .setLow(r.pack().low())
        .setBytes(r.bytes())
        .build();
  }

  static DerivedRow row(TierIndexRow r) {
    return new TierIndex(
        r.getNamespace(),
        new Tier(r.getLocal(), r.getStoresList()),
        r.getCommittedAtMillis(),
        new ChunkId(r.getHigh(), r.getLow()),
        r.getLength());
  }

  static DerivedRow row(TierTotalRow r) {
    return new TierTotal(
        r.getNamespace(), new Tier(r.getLocal(), r.getStoresList()), r.getChunks(), r.getBytes());
  }

  static DerivedRow row(PackedChunkRow r) {
    return new PackedChunk(
        new ChunkId(r.getPackHigh(), r.getPackLow()),
        new ChunkId(r.getHigh(), r.getLow()),
        r.getBytes());
  }

  static DerivedRow row(PackUsageRow r) {
    return new PackUsage(new ChunkId(r.getHigh(), r.getLow()), r.getBytes());
  }

  static DerivedRow row(PlacedChunkRow r) {
    return new PlacedChunk(
        r.getPg(),
        new ChunkId(r.getHigh(), r.getLow()),
        r.getEpoch(),
        r.getLength(),
        r.getChecksum(),
        r.getStoredBytes());
  }

  static DerivedRow row(PlacementGroupTotalRow r) {
    return new PlacementGroupTotal(
        r.getPg(),
        new ChunkDigest(r.getChunks(), r.getDigestHigh(), r.getDigestLow()),
        r.getBytes());
  }

  static DerivedRow row(PendingDeletionRow r) {
    return new PendingDeletion(
        r.getNode(), r.getPg(), new ChunkId(r.getHigh(), r.getLow()), r.getNotBeforeMillis());
  }

  static DerivedRow row(MemberBacklogRow r) {
    return new MemberBacklog(
        r.getNode(), r.getPg(), r.getMissing(), r.getCorrupt(), r.getDeletions());
  }

  static DerivedRow row(ErasureIndexRow r) {
    return new ErasureIndex(
        ErasureIndex.Stage.ofNumber(r.getStage()),
        r.getNamespace(),
        r.getCommittedAtMillis(),
        new ChunkId(r.getHigh(), r.getLow()));
  }
}
