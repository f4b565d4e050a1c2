package io.skerry.metadata.fsck;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.store.Pack;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.FileType;
import java.util.List;
import java.util.Optional;

/// Checks data references: every extent lies within an existing chunk that has a key, and every
/// chunk is referenced.
final class ContentChecks {
  private static final int LARGE_ROWS = 64;

  private final FsckContext context;
  private final CountReconciler reconciler;
  private Optional<Extent> previousExtent = Optional.empty();

  ContentChecks(FsckContext context, CountReconciler reconciler) {
    this.context = context;
    this.reconciler = reconciler;
  }

  List<TableScan<?>> passes() {
    return List.of(
        new TableScan<Extent>(RowRange.all(Table.EXTENT), this::checkExtent, this::endExtents),
        new TableScan<Chunk>(Chunk.all(), this::checkChunk),
        new TableScan<InlineBytes>(
            RowRange.all(Table.INLINE_BYTES), LARGE_ROWS, this::checkInline, () -> {}),
        new TableScan<RetainedChunk>(
            RetainedChunk.all(),
            row -> reconciler.addRecorded(CheckedCount.RETAINED_CHUNK.of(row.chunk()), 1)),
        new TableScan<FileKey>(RowRange.all(Table.FILE_KEY), this::checkKey),
        new TableScan<Allocation>(Allocation.all(), this::countAllocation),
        new TableScan<MissingReplica>(MissingReplica.all(), this::checkMissingReplica));
  }

  private void checkExtent(Extent row) {
    reconciler.addActual(CheckedCount.LIVE_BYTES.of(row.chunk()), row.length());
    reconciler.addActual(CheckedCount.BYTES.of(row.namespace(), 0), row.length());
    Optional<Inode> file =
        context
            .inode(row.namespace(), row.inode())
            .filter(inode -> inode.type() == FileType.REGULAR);
    String subject = FsckContext.describeInode(row.namespace(), row.inode());
    context.require(file.isPresent(), subject, "has extents but is not a regular file");
    file.ifPresent(inode -> {
      long quota = inode.extras().quota();
      reconciler.addActual(
          CheckedCount.QUOTA_BYTES.of(row.namespace(), quota), quota == 0 ? 0 : row.length());
      boolean overlaps =
          previousExtent
              .filter(last -> last.namespace() == row.namespace())
              .filter(last -> last.inode().equals(row.inode()) && last.end() > row.offset())
              .isPresent();
      context.require(
          !overlaps && row.length() > 0 && row.end() <= inode.size(),
          inode,
          "has an extent at offset "
              + row.offset()
              + " that is empty, overlaps another or extends past the end of the file");
      context.require(
          context.isInsideChunk(row),
          inode,
          "is missing "
              + row.length()
              + " bytes at offset "
              + row.offset()
              + ": chunk "
              + row.chunk()
              + " does not contain them");
    });
    previousExtent = Optional.of(row);
  }

  private void endExtents() {
    previousExtent = Optional.empty();
  }

  private void checkChunk(Chunk row) {
    String subject = "chunk " + row.id();
    if (row.isInline()) {
      reconciler.addActual(CheckedCount.INLINE_BYTES.of(0, 0), row.length());
      reconciler.addActual(CheckedCount.INLINE_CHUNK.of(row.id()), 1);
      context.require(row.liveBytes() > 0, subject, "is stored inline but is not referenced");
    } else {
      context.require(
          !row.hasReplicas() || context.get(PlacementGroup.key(row.pg())).isPresent(),
          subject,
          "is in placement group " + row.pg() + ", which does not exist");
    }
    context.require(
        row.shardSet().stream()
            .flatMap(it -> it.shards().stream())
            .allMatch(id -> isShardOf(id, row)),
        subject,
        "is missing a shard");
    context.require(
        row.secondaries().stream()
            .allMatch(it -> context.get(PlacementGroup.key(it.pg())).isPresent()),
        subject,
        "has a secondary placement group that does not exist");
    row.copies().forEach(copy -> checkCopy(row, copy));
    if (row.partOf().isPresent()) {
      context.require(
          context
              .get(Chunk.key(row.partOf().get()))
              .flatMap(Chunk::shardSet)
              .filter(shardSet -> shardSet.shards().contains(row.id()))
              .isPresent(),
          subject,
          "is a shard without a parent chunk");
      return;
    }
    reconciler.addRecorded(CheckedCount.LIVE_BYTES.of(row.id()), row.liveBytes());
    reconciler.addRecorded(CheckedCount.HISTORY_REFERENCES.of(row.id()), row.historyBytes());
    if (row.isHistoryOnly()) {
      reconciler.addActual(CheckedCount.HISTORY_BYTES.of(row.namespace(), 0), row.length());
    }
    if (row.liveBytes() > 0) {
      long coded = row.shardSet().isPresent() ? row.length() : 0;
      reconciler.addActual(CheckedCount.ERASURE_CODED_BYTES.of(row.namespace(), 0), coded);
      reconciler.addActual(CheckedCount.KEY_CHUNKS.of(row.namespace(), row.fileKey()), 1);
    } else if (!row.isInline()) {
      reconciler.addActual(CheckedCount.RETAINED_CHUNK.of(row.id()), 1);
      reconciler.addActual(CheckedCount.RETAINED_BYTES.of(0, 0), row.length());
    }
  }

  private void checkCopy(Chunk chunk, StoredCopy copy) {
    if (copy.equals(StoredCopy.absent(copy.store(), chunk))) {
      return;
    }
    context.require(
        context
            .get(Pack.key(copy.pack()))
            .filter(Pack::isInUse)
            .filter(pack -> pack.store() == copy.store() && pack.namespace() == chunk.namespace())
            .filter(pack -> copy.damaged() || copy.range().end() <= pack.content().bytes())
            .isPresent(),
        "chunk " + chunk.id(),
        "has a copy in pack " + copy.pack() + ", which does not contain it");
  }

  private boolean isShardOf(ChunkId shard, Chunk parent) {
    return context
        .get(Chunk.key(shard))
        .flatMap(Chunk::partOf)
        .filter(parent.id()::equals)
        .isPresent();
  }

  private void checkInline(InlineBytes row) {
    reconciler.addRecorded(CheckedCount.INLINE_CHUNK.of(row.chunk()), 1);
    Optional<Chunk> chunk = context.get(Chunk.key(row.chunk())).filter(Chunk::isInline);
    context.require(
        chunk.filter(it -> it.checksum() == BlockLayout.checksum(row.encrypted())).isPresent(),
        "chunk " + row.chunk(),
        "has corrupt or orphaned inline data");
  }

  private void checkKey(FileKey row) {
    reconciler.addRecorded(CheckedCount.KEY_CHUNKS.of(row.namespace(), row.id()), row.chunks());
    reconciler.addRecorded(
        CheckedCount.KEY_FILES.of(row.namespace(), row.id()), row.usedByFile() ? 1 : 0);
    if (row.previous() != 0) {
      reconciler.addActual(CheckedCount.KEY_FILES.of(row.namespace(), row.previous()), 1);
    }
    context.require(
        row.chunks() > 0 || row.usedByFile(),
        "file key " + row.id() + " of namespace " + row.namespace(),
        "is not referenced");
    int version = row.wrapped().version();
    context.require(
        context
            .get(Namespace.key(row.namespace()))
            .filter(namespace -> version >= 1 && version <= namespace.keyVersion())
            .isPresent(),
        "file key " + row.id() + " of namespace " + row.namespace(),
        "is wrapped by version " + version + " of the namespace key, which never existed");
  }

  private void countAllocation(Allocation row) {
    if (row.isFileKey()) {
      reconciler.addActual(CheckedCount.KEY_FILES.of(row.namespace(), row.chunk().low()), 1);
    }
  }

  private void checkMissingReplica(MissingReplica row) {
    // The rows of a removed node are purged gradually, and no new ones are added.
    boolean nodeRemoved = context.get(Node.key(row.node())).filter(Node::isRemoved).isPresent();
    context.require(
        nodeRemoved || context.get(Chunk.key(row.chunk())).isPresent(),
        "chunk " + row.chunk(),
        "is recorded as missing on node " + row.node() + " but does not exist");
  }
}
