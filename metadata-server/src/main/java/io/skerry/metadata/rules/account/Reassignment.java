package io.skerry.metadata.rules.account;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.file.LastWrite;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.Successor;
import io.skerry.metadata.model.history.Tombstone;
import io.skerry.metadata.model.object.BucketName;
import io.skerry.metadata.model.object.DeleteMarker;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Applies an [IdChange] to the rows of a namespace, including its trash and history. History is
/// changed in place, because reading it needs permission at that time too.
public final class Reassignment {
  /// A row of the change feed has the events of a whole batch.
  private static final int FEED_ROWS = 100;

  private final Overlay state;
  private final IdChange change;
  private final long nowNanos;

  public Reassignment(Overlay state, IdChange change, long nowNanos) {
    this.state = state;
    this.change = change;
    this.nowNanos = nowNanos;
  }

  /// Reads the next rows that may have an ID. History follows the inodes, whose changes add to it.
  ///
  /// @param from empty to start
  /// @throws IllegalArgumentException if `from` is not the end of a page of this namespace
  public static RowPage page(
      StateReader state, int namespace, Optional<RowKey<?>> from, int limit) {
    List<RowRange<? extends Row>> ranges = new ArrayList<>();
    ranges.add(RowRange.inNamespace(Table.INODE, namespace));
    ranges.add(HistoryRow.of(ranges.getFirst()));
    Stream.of(
            Table.TOMBSTONE,
            Table.DELETED_DIRECTORY,
            Table.FILE_VERSION,
            Table.SUCCESSOR,
            Table.TRASH,
            Table.MULTIPART_UPLOAD,
            Table.DELETE_MARKER,
            Table.BUCKET_NAME,
            Table.FEED)
        .forEach(table -> ranges.add(RowRange.inNamespace(table, namespace)));
    RowKey<?> start = from.orElseGet(() -> RowPage.start(ranges));
    return RowPage.read(state, ranges, start, start.table() == Table.FEED ? FEED_ROWS : limit);
  }

  /// Changes a row of a [#page], and returns whether it had an ID to replace.
  public boolean apply(Row row) {
    return switch (row) {
      case Inode inode -> {
        Inode changed = rewrite(inode, true);
        yield !changed.equals(inode)
            && put(row, FileKeys.markExposedIfRestricted(inode, changed).withCtime(nowNanos));
      }
      case HistoryRow it ->
          put(
              row,
              new HistoryRow(
                  it.original(),
                  it.generation(),
                  it.value().map(old -> rewrite((Inode) old, true))));
      case Tombstone it -> put(row, new Tombstone(rewrite(it.last(), true)));
      case DeletedDirectory it ->
          put(row, new DeletedDirectory(rewrite(it.last(), false), it.versionsPending()));
      case FileVersion it -> rewrite(it);
      case Successor it -> rewrite(it);
      case FeedBatch it -> change.isRenumbering() && put(row, rewrite(it));
      default -> put(row, withUser(row));
    };
  }

  private boolean put(Row old, Row changed) {
    if (changed.equals(old)) {
      return false;
    }
    state.put(changed);
    return true;
  }

  /// Replaces every ID in a live or former inode, and moves its references to the changed ACLs.
  ///
  /// @param holdsDefaultAcl whether the row has a reference to its default ACL
  private Inode rewrite(Inode inode, boolean holdsDefaultAcl) {
    Inode.Ownership ownership = change.apply(inode.ownership(), inode.type() == FileType.REGULAR);
    InodeExtras extras = inode.extras();
    extras = extras.withAcl(rewriteAcl(inode.namespace(), extras.acl(), ownership));
    if (holdsDefaultAcl) {
      extras = extras.withDefaultAcl(rewriteAcl(inode.namespace(), extras.defaultAcl(), ownership));
    }
    LastWrite write = extras.lastWrite();
    extras =
        extras.withLastWrite(new LastWrite(author(write.uid()), write.nanos(), write.session()));
    return inode
        .withOwnership(ownership)
        .withExtras(extras)
        .withSharing(change.apply(inode.sharing()));
  }

  /// An heir did not write the other person's content.
  private int author(int uid) {
    return change.isRenumbering() ? change.uid(uid) : uid;
  }

  private long rewriteAcl(int namespace, long id, Inode.Ownership file) {
    List<Acl.Entry> old = Acls.entries(state, namespace, id);
    List<Acl.Entry> changed = change.apply(old, file);
    if (changed.equals(old)) {
      return id;
    }
    Acls acls = new Acls(state, namespace);
    acls.release(id);
    return acls.acquire(changed);
  }

  private boolean rewrite(FileVersion old) {
    var changed =
        new FileVersion(
            old.namespace(),
            old.inode(),
            old.generation(),
            old.names(),
            old.createdNanos(),
            old.ancestors().stream().map(change::apply).distinct().toList(),
            author(old.author()),
            old.object(),
            old.charge());
    if (changed.author() != old.author()) {
      old.indexRows().forEach(it -> state.delete(it.key()));
      changed.indexRows().forEach(state::put);
    }
    return put(old, changed);
  }

  /// The owner is part of the key. If the heir has a row there too, both restrictions remain.
  private boolean rewrite(Successor old) {
    Successor.Holder holder = old.holder();
    var changed =
        new Successor(
            old.namespace(),
            old.origin(),
            old.location(),
            old.generation(),
            new Successor.Holder(
                holder.id(), holder.isDirectory(), change.apply(holder.access()), holder.deleted()),
            old.isIndex());
    if (old.isIndex()
        || changed.equals(old)
        || (changed.holder().uid() != holder.uid() && state.get(changed.key()).isPresent())) {
      return false;
    }
    state.delete(old.key());
    state.delete(old.counterpart().key());
    state.put(changed);
    state.put(changed.counterpart());
    return true;
  }

  /// The user's devices must still get the events that they have not read yet.
  private FeedBatch rewrite(FeedBatch old) {
    List<FeedBatch.Directory> directories =
        old.directories().stream()
            .map(it ->
                new FeedBatch.Directory(
                    it.inode(),
                    it.parentIndex(),
                    it.name(),
                    change.apply(it.ownership(), false),
                    it.acl()))
            .toList();
    return new FeedBatch(old.namespace(), old.last(), old.timeNanos(), directories, old.events());
  }

  private Row withUser(Row row) {
    return switch (row) {
      case TrashedInode it ->
          new TrashedInode(
              it.namespace(),
              it.number(),
              it.inode(),
              it.parent(),
              it.name(),
              it.links(),
              change.uid(it.uid()),
              it.removedNanos(),
              it.generation());
      case MultipartUpload it ->
          new MultipartUpload(
              it.id(),
              change.uid(it.uid()),
              it.createdNanos(),
              it.activeNanos(),
              it.metadata(),
              it.checksumAlgorithm(),
              it.completion());
      case DeleteMarker it ->
          new DeleteMarker(
              it.namespace(), it.name(), it.version(), change.uid(it.uid()), it.createdNanos());
      case BucketName it ->
          new BucketName(it.namespace(), it.name(), change.uid(it.uid()), it.export());
      default -> row;
    };
  }
}
