package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.model.chunk.Relocation;
import io.skerry.metadata.model.file.CompactionCandidate;
import io.skerry.proto.content.ContentKind;
import io.skerry.proto.stored.ChunkRow;
import io.skerry.proto.stored.CompactionCandidateRow;
import io.skerry.proto.stored.InlineBytesRow;
import io.skerry.proto.stored.RelocationRow;
import io.skerry.proto.stored.SecondaryRow;
import io.skerry.proto.stored.ShardsRow;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;

/// Converts chunk, inline data and compaction rows to and from protobuf.
final class ChunkRows {
  private ChunkRows() {}

  static MessageLite message(Chunk r) {
    ChunkRow.Builder row = ChunkRow.newBuilder();
    r.shardSet().ifPresent(shardSet -> row.setShards(message(shardSet)));
    r.partOf().ifPresent(parent -> row.setParentHigh(parent.high()).setParentLow(parent.low()));
    r.copies().forEach(copy -> row.addCopies(StoreRows.message(copy)));
    r.secondaries()
        .forEach(it ->
            row.addSecondaries(
                SecondaryRow.newBuilder()
                    .setPg(it.pg())
                    .setEpoch(it.epoch())
                    .setBackup(it.backup())));
    return row.setHigh(r.id().high())
        .setStoredBytes(r.storedBytes() == r.length() ? 0 : r.storedBytes())
        .setLow(r.id().low())
        .setPg(r.pg())
        .setKey(r.fileKey())
        .setLength(r.length())
        .setChecksum(r.checksum())
        .setLiveBytes(r.liveBytes())
        .setHistoryBytes(r.historyBytes())
        .setContentKind(r.contentKind().number())
        .setSalt(UnsafeByteOperations.unsafeWrap(r.salt().toBytes()))
        .setCiphertextDigest(UnsafeByteOperations.unsafeWrap(r.ciphertextDigest().toBytes()))
        .setNamespace(r.namespace())
        .setEpoch(r.epoch())
        .setCreatedAtMillis(r.committedAtMillis())
        .build();
  }

  private static ShardsRow message(Chunk.ShardSet r) {
    return ShardsRow.newBuilder()
        .setDataShards(r.scheme().data())
        .setParityShards(r.scheme().parity())
        .setFirstHigh(r.first().high())
        .setFirstLow(r.first().low())
        .setBackup(r.backup())
        .build();
  }

  private static Chunk.ShardSet shardSet(ShardsRow r) {
    return new Chunk.ShardSet(
        new ErasureScheme(r.getDataShards(), r.getParityShards()),
        new ChunkId(r.getFirstHigh(), r.getFirstLow()),
        r.getBackup());
  }

  static Chunk chunk(ChunkRow r) {
    return new Chunk(
        new ChunkId(r.getHigh(), r.getLow()),
        r.getNamespace(),
        r.getPg(),
        r.getEpoch(),
        r.getKey(),
        r.getLength(),
        r.getChecksum(),
        r.getLiveBytes(),
        r.getCreatedAtMillis(),
        r.hasShards() ? Optional.of(shardSet(r.getShards())) : Optional.empty(),
        r.getParentLow() == 0
            ? Optional.empty()
            : Optional.of(new ChunkId(r.getParentHigh(), r.getParentLow())),
        r.getHistoryBytes(),
        ChunkSalt.fromBytes(r.getSalt().toByteArray()),
        CiphertextDigest.fromBytes(r.getCiphertextDigest().toByteArray()),
        r.getCopiesCount() == 0
            ? List.of()
            : r.getCopiesList().stream().map(StoreRows::copy).toList(),
        r.getStoredBytes() == 0 ? r.getLength() : r.getStoredBytes(),
        r.getSecondariesCount() == 0
            ? List.of()
            : r.getSecondariesList().stream()
                .map(it -> new Chunk.Secondary(it.getPg(), it.getEpoch(), it.getBackup()))
                .toList(),
        ContentKind.ofNumber(r.getContentKind()));
  }

  static MessageLite message(Relocation r) {
    return RelocationRow.newBuilder()
        .setNamespace(r.namespace())
        .setRevision(r.revision())
        .setPhase(r.phase().number())
        .setDoneReplicas(r.doneReplicas())
        .setRemainingReplicas(r.remainingReplicas())
        .setEtaSeconds(r.etaSeconds())
        .build();
  }

  static Relocation relocation(RelocationRow r) {
    return new Relocation(
        r.getNamespace(),
        r.getRevision(),
        Relocation.Phase.ofNumber(r.getPhase()),
        r.getDoneReplicas(),
        r.getRemainingReplicas(),
        r.getEtaSeconds());
  }

  static MessageLite message(InlineBytes r) {
    return InlineBytesRow.newBuilder()
        .setHigh(r.chunk().high())
        .setLow(r.chunk().low())
        .setCiphertext(UnsafeByteOperations.unsafeWrap(r.encrypted()))
        .build();
  }

  static MessageLite message(CompactionCandidate r) {
    return CompactionCandidateRow.newBuilder()
        .setNamespace(r.namespace())
        .setInode(r.inode().value())
        .setRegionOffset(r.region())
        .setResumeOffset(r.from())
        .setAddedExtents(r.newExtents())
        .setLastAddedAtMillis(r.lastWriteMillis())
        .build();
  }

  static CompactionCandidate compactionCandidate(CompactionCandidateRow r) {
    return new CompactionCandidate(
        r.getNamespace(),
        new InodeId(r.getInode()),
        r.getRegionOffset(),
        r.getResumeOffset(),
        r.getAddedExtents(),
        r.getLastAddedAtMillis());
  }

  static InlineBytes inlineBytes(InlineBytesRow r) {
    return new InlineBytes(new ChunkId(r.getHigh(), r.getLow()), r.getCiphertext().toByteArray());
  }
}
