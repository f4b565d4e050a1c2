package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.CompactionCandidate;
import io.skerry.metadata.model.InlineBytes;
import io.skerry.metadata.model.Row;
import io.skerry.proto.stored.ChunkRow;
import io.skerry.proto.stored.CodedRow;
import io.skerry.proto.stored.FragmentedRow;
import io.skerry.proto.stored.InlineBytesRow;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.InodeId;
import java.util.Optional;

/// Converts chunk, inline data and compaction rows to and from protobuf.
final class ChunkRows {
  private ChunkRows() {}

  static MessageLite message(Chunk r) {
    ChunkRow.Builder row = ChunkRow.newBuilder();
    r.coded().ifPresent(coded -> row.setCoded(message(coded)));
    r.partOf().ifPresent(of -> row.setPartOfHigh(of.high()).setPartOfLow(of.low()));
    return row.setHigh(r.id().high())
        .setLow(r.id().low())
        .setPg(r.pg())
        .setKey(r.fileKey())
        .setLength(r.length())
        .setChecksum(r.checksum())
        .setLiveBytes(r.liveBytes())
        .setNamespace(r.namespace())
        .setEpoch(r.epoch())
        .setBornMillis(r.bornMillis())
        .build();
  }

  private static CodedRow message(Chunk.Coded r) {
    return CodedRow.newBuilder()
        .setData(r.coding().data())
        .setParity(r.coding().parity())
        .setFirstHigh(r.first().high())
        .setFirstLow(r.first().low())
        .setBackup(r.backup())
        .build();
  }

  private static Chunk.Coded coded(CodedRow r) {
    return new Chunk.Coded(
        new ErasureScheme(r.getData(), r.getParity()),
        new ChunkId(r.getFirstHigh(), r.getFirstLow()),
        r.getBackup());
  }

  static Row chunk(ChunkRow r) {
    return new Chunk(
        new ChunkId(r.getHigh(), r.getLow()),
        r.getNamespace(),
        r.getPg(),
        r.getEpoch(),
        r.getKey(),
        r.getLength(),
        r.getChecksum(),
        r.getLiveBytes(),
        r.getBornMillis(),
        r.hasCoded() ? Optional.of(coded(r.getCoded())) : Optional.empty(),
        r.getPartOfLow() == 0
            ? Optional.empty()
            : Optional.of(new ChunkId(r.getPartOfHigh(), r.getPartOfLow())));
  }

  static MessageLite message(InlineBytes r) {
    return InlineBytesRow.newBuilder()
        .setHigh(r.chunk().high())
        .setLow(r.chunk().low())
        .setSealed(UnsafeByteOperations.unsafeWrap(r.encrypted()))
        .build();
  }

  static MessageLite message(CompactionCandidate r) {
    return FragmentedRow.newBuilder()
        .setNamespace(r.namespace())
        .setInode(r.inode().value())
        .setArea(r.area())
        .setFrom(r.from())
        .setPieces(r.pieces())
        .setGrownMillis(r.grownMillis())
        .build();
  }

  static Row fragmented(FragmentedRow r) {
    return new CompactionCandidate(
        r.getNamespace(),
        new InodeId(r.getInode()),
        r.getArea(),
        r.getFrom(),
        r.getPieces(),
        r.getGrownMillis());
  }

  static Row inlineBytes(InlineBytesRow r) {
    return new InlineBytes(new ChunkId(r.getHigh(), r.getLow()), r.getSealed().toByteArray());
  }
}
