package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.InlineBytes;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.RetainedChunk;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.FileType;
import java.util.List;
import java.util.Optional;

/// Checks data references: every extent lies within an existing chunk that has a key, and every
/// chunk is referenced.
final class ContentChecks {
  private static final byte[] ALL = new byte[0];
  private static final int LARGE_ROWS = 64;

  private final FsckContext sight;
  private final CountReconciler ledger;
  private Optional<Extent> extent = Optional.empty();

  ContentChecks(FsckContext sight, CountReconciler ledger) {
    this.sight = sight;
    this.ledger = ledger;
  }

  List<TableScan<?>> passes() {
    return List.of(
        new TableScan<Extent>(RowRange.all(Table.EXTENT, ALL), this::extent, this::endExtents),
        new TableScan<Chunk>(Chunk.all(), this::chunk),
        new TableScan<InlineBytes>(
            RowRange.all(Table.INLINE_BYTES, ALL), LARGE_ROWS, this::inline, () -> {}),
        new TableScan<RetainedChunk>(
            RetainedChunk.all(), row -> ledger.says(CheckedCount.HELD_CHUNK.of(row.chunk()), 1)),
        new TableScan<FileKey>(RowRange.all(Table.FILE_KEY, ALL), this::key),
        new TableScan<Allocation>(Allocation.all(), this::allocation),
        new TableScan<MissingReplica>(MissingReplica.all(), this::missingReplica));
  }

  private void extent(Extent row) {
    ledger.found(CheckedCount.LIVE_BYTES.of(row.chunk()), row.length());
    ledger.found(CheckedCount.BYTES.of(row.namespace(), 0), row.length());
    Optional<Inode> file =
        sight.inode(row.namespace(), row.inode()).filter(inode -> inode.type() == FileType.REGULAR);
    String about = FsckContext.number(row.namespace(), row.inode());
    sight.require(file.isPresent(), about, "has extents but is not a regular file");
    file.ifPresent(
        inode -> {
          long quota = inode.extras().quota();
          ledger.found(
              CheckedCount.QUOTA_BYTES.of(row.namespace(), quota), quota == 0 ? 0 : row.length());
          boolean overlaps =
              extent
                  .filter(last -> last.namespace() == row.namespace())
                  .filter(last -> last.inode().equals(row.inode()) && last.end() > row.offset())
                  .isPresent();
          sight.require(
              !overlaps && row.length() > 0 && row.end() <= inode.size(),
              inode,
              "has an extent at offset " + row.offset() + " that is empty, overlaps another or extends past the end of the file");
          boolean inside =
              sight
                  .state()
                  .get(Chunk.key(row.chunk()))
                  .filter(chunk -> row.chunkOffset() >= 0)
                  .filter(chunk -> row.chunkOffset() + row.length() <= chunk.length())
                  .isPresent();
          sight.require(
              inside,
              inode,
              "is missing "
                  + row.length()
                  + " bytes at offset "
                  + row.offset()
                  + ": chunk "
                  + row.chunk()
                  + " does not contain them");
        });
    extent = Optional.of(row);
  }

  private void endExtents() {
    extent = Optional.empty();
  }

  private void chunk(Chunk row) {
    String about = "chunk " + row.id();
    if (row.inline()) {
      ledger.found(CheckedCount.INLINE_BYTES.of(0, 0), row.length());
      ledger.found(CheckedCount.INLINE_CHUNK.of(row.id()), 1);
      sight.require(row.liveBytes() > 0, about, "is stored inline but is not referenced");
    } else {
      sight.require(
          row.placeless() || sight.state().get(PlacementGroup.key(row.pg())).isPresent(),
          about,
          "is in placement group " + row.pg() + ", which does not exist");
    }
    sight.require(
        row.coded().stream().flatMap(it -> it.shards().stream()).allMatch(id -> part(id, row)),
        about,
        "is missing a shard");
    if (row.partOf().isPresent()) {
      sight.require(
          sight
              .state()
              .get(Chunk.key(row.partOf().get()))
              .flatMap(Chunk::coded)
              .filter(whole -> whole.shards().contains(row.id()))
              .isPresent(),
          about,
          "is a shard without a parent chunk");
      return;
    }
    ledger.says(CheckedCount.LIVE_BYTES.of(row.id()), row.liveBytes());
    if (row.liveBytes() > 0) {
      long coded = row.coded().isPresent() ? row.length() : 0;
      ledger.found(CheckedCount.CODED_BYTES.of(row.namespace(), 0), coded);
      ledger.found(CheckedCount.KEY_CHUNKS.of(row.namespace(), row.fileKey()), 1);
    } else if (!row.inline()) {
      ledger.found(CheckedCount.HELD_CHUNK.of(row.id()), 1);
      ledger.found(CheckedCount.HELD_BYTES.of(0, 0), row.length());
    }
  }

  private boolean part(ChunkId shard, Chunk of) {
    return sight
        .state()
        .get(Chunk.key(shard))
        .flatMap(Chunk::partOf)
        .filter(of.id()::equals)
        .isPresent();
  }

  private void inline(InlineBytes row) {
    ledger.says(CheckedCount.INLINE_CHUNK.of(row.chunk()), 1);
    Optional<Chunk> chunk = sight.state().get(Chunk.key(row.chunk())).filter(Chunk::inline);
    sight.require(
        chunk.filter(it -> it.checksum() == BlockLayout.checksum(row.encrypted())).isPresent(),
        "chunk " + row.chunk(),
        "has corrupt or orphaned inline data");
  }

  private void key(FileKey row) {
    ledger.says(CheckedCount.KEY_CHUNKS.of(row.namespace(), row.id()), row.chunks());
    ledger.says(CheckedCount.KEY_FILES.of(row.namespace(), row.id()), row.fileLives() ? 1 : 0);
    sight.require(
        row.chunks() > 0 || row.fileLives(),
        "file key " + row.id() + " of namespace " + row.namespace(),
        "is not referenced");
    int version = row.wrapped().version();
    sight.require(
        sight
            .state()
            .get(Namespace.key(row.namespace()))
            .filter(namespace -> version >= 1 && version <= namespace.keyVersion())
            .isPresent(),
        "file key " + row.id() + " of namespace " + row.namespace(),
        "is wrapped by version " + version + " of the namespace key, which never existed");
  }

  private void allocation(Allocation row) {
    if (row.isFileKey()) {
      ledger.found(CheckedCount.KEY_FILES.of(row.namespace(), row.chunk().low()), 1);
    }
  }

  private void missingReplica(MissingReplica row) {
    // The rows of a removed node are purged gradually, and no new ones are added.
    boolean leaving =
        sight
            .state()
            .get(Node.key(row.node()))
            .filter(node -> node.duty() == Node.Duty.REMOVED)
            .isPresent();
    sight.require(
        leaving || sight.state().get(Chunk.key(row.chunk())).isPresent(),
        "chunk " + row.chunk(),
        "is recorded as missing on node " + row.node() + " but does not exist");
  }
}
