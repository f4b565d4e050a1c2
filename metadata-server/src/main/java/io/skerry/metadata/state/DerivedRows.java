package io.skerry.metadata.state;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.DerivedRow;
import io.skerry.metadata.model.chunk.ErasureIndex;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PackUsage;
import io.skerry.metadata.model.chunk.PackedChunk;
import io.skerry.metadata.model.chunk.PendingDeletion;
import io.skerry.metadata.model.chunk.PlacedChunk;
import io.skerry.metadata.model.chunk.PlacementGroupTotal;
import io.skerry.metadata.model.chunk.ShareIndex;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.chunk.TierIndex;
import io.skerry.metadata.model.chunk.TierTotal;
import io.skerry.metadata.model.file.Inode;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErasureScheme;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Defines the [DerivedRow]s and updates them whenever an [Overlay] changes their source (ADR
public final class DerivedRows {
  private DerivedRows() {}

  /// Returns a row's index entries and its contributions to totals. A contribution has the type of
  /// the total to which it is added.
  public static List<DerivedRow> of(Row row) {
    return switch (row) {
      case Chunk chunk -> ofChunk(chunk);
      case Inode inode -> inode.sharing().isPublished() ? ShareIndex.of(inode) : List.of();
      case Garbage garbage ->
          garbage.nodes().stream()
              .<DerivedRow>map(node ->
                  new PendingDeletion(
                      node, garbage.pg(), garbage.chunk(), garbage.notBeforeMillis()))
              .toList();
      case PlacedChunk it ->
          List.of(new PlacementGroupTotal(it.pg(), it.digest(), it.storedBytes()));
      case TierIndex it -> List.of(new TierTotal(it.namespace(), it.tier(), 1, it.length()));
      case PackedChunk it -> List.of(new PackUsage(it.pack(), it.bytes()));
      case PendingDeletion it -> List.of(new MemberBacklog(it.node(), it.pg(), 0, 0, 1));
      case MissingReplica it ->
          List.of(new MemberBacklog(it.node(), it.pg(), 1, it.reportsCorruption() ? 1 : 0, 0));
      default -> List.of();
    };
  }

  private static List<DerivedRow> ofChunk(Chunk chunk) {
    List<DerivedRow> rows = new ArrayList<>();
    if (chunk.liveBytes() > 0 && !chunk.isInline() && chunk.partOf().isEmpty()) {
      rows.add(
          new TierIndex(
              chunk.namespace(),
              chunk.tier(),
              chunk.committedAtMillis(),
              chunk.id(),
              chunk.length()));
    }
    for (StoredCopy copy : chunk.copies()) {
      rows.add(new PackedChunk(copy.pack(), chunk.id(), copy.range().length()));
    }
    if (chunk.shardSet().isPresent()) {
      rows.add(new ErasureIndex(ErasureIndex.Stage.ENCODED, chunk));
    }
    chunk.secondaries().forEach(it -> rows.add(placed(chunk.at(it))));
    if (!chunk.hasReplicas()) {
      return rows;
    }
    rows.add(placed(chunk));
    if (chunk.shardSet().isPresent()) {
      rows.add(new ErasureIndex(ErasureIndex.Stage.REPLICAS_RETAINED, chunk));
    } else if (chunk.partOf().isEmpty() && chunk.length() >= ErasureScheme.MIN_CHUNK_BYTES) {
      rows.add(new ErasureIndex(ErasureIndex.Stage.UNENCODED, chunk));
    }
    return rows;
  }

  private static PlacedChunk placed(Chunk chunk) {
    return new PlacedChunk(
        chunk.pg(),
        chunk.id(),
        chunk.epoch(),
        chunk.length(),
        chunk.checksum(),
        chunk.storedBytes());
  }

  /// Applies the consequences of a change that the overlay is about to make.
  ///
  /// @param row empty for a deletion
  static void update(Overlay state, RowKey<?> key, Optional<Row> row) {
    Table table = key.table();
    if (table != Table.INODE
        && table != Table.CHUNK
        && table != Table.GARBAGE
        && table != Table.MISSING_REPLICA) {
      return;
    }
    if (row.orElse(null) instanceof Chunk chunk
        && chunk.isInline()
        && chunk.ciphertextDigest().equals(CiphertextDigest.NONE)) {
      return; // no placement group has ever held it, so a small file needs no lookup
    }
    boolean created =
        row.orElse(null) instanceof Inode inode
            && state.isNew(inode)
            && !state.keys().contains(key);
    List<DerivedRow> before =
        created ? List.of() : state.get(key).map(DerivedRows::of).orElse(List.of());
    List<DerivedRow> after = row.map(DerivedRows::of).orElse(List.of());
    if (before.equals(after)) {
      return;
    }
    before.stream().filter(it -> !after.contains(it)).forEach(it -> apply(state, it, -1));
    after.stream().filter(it -> !before.contains(it)).forEach(it -> apply(state, it, 1));
  }

  /// @param sign 1 to add the row, or -1 to remove it
  private static void apply(Overlay state, DerivedRow row, int sign) {
    switch (row) {
      case PlacementGroupTotal part -> {
        PlacementGroupTotal old = state.total(part.pg());
        ChunkDigest digest =
            sign > 0 ? old.digest().plus(part.digest()) : old.digest().minus(part.digest());
        long bytes = old.bytes() + sign * part.bytes();
        store(state, new PlacementGroupTotal(part.pg(), digest, bytes), digest.count() != 0);
      }
      case MemberBacklog part -> {
        MemberBacklog old = state.backlog(part.node(), part.pg());
        MemberBacklog sum =
            new MemberBacklog(
                part.node(),
                part.pg(),
                old.missing() + sign * part.missing(),
                old.corrupt() + sign * part.corrupt(),
                old.deletions() + sign * part.deletions());
        store(state, sum, sum.missing() != 0 || sum.deletions() != 0);
      }
      case TierTotal part -> {
        Optional<TierTotal> old = state.get(part.key());
        long chunks = old.map(TierTotal::chunks).orElse(0L) + sign * part.chunks();
        long bytes = old.map(TierTotal::bytes).orElse(0L) + sign * part.bytes();
        store(state, new TierTotal(part.namespace(), part.tier(), chunks, bytes), chunks != 0);
      }
      case PackUsage part -> {
        long bytes = state.get(part.key()).map(PackUsage::bytes).orElse(0L) + sign * part.bytes();
        store(state, new PackUsage(part.pack(), bytes), bytes != 0);
      }
      case ShareIndex part -> {
        ShareIndex sum = state.get(part.key()).orElse(part.plus(part, -1)).plus(part, sign);
        store(state, sum, sum.count() != 0);
      }
      case PlacedChunk _, PendingDeletion _, ErasureIndex _, TierIndex _, PackedChunk _ -> {
        store(state, row, sign > 0);
        of(row).forEach(part -> apply(state, part, sign));
      }
    }
  }

  private static void store(Overlay state, DerivedRow row, boolean present) {
    if (present) {
      state.put(row);
    } else {
      state.delete(row.key());
    }
  }
}
