package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.model.object.UploadPart;
import io.skerry.metadata.rules.inode.ExtendedAttributes;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// Checks the directory tree: every entry refers to an inode with a matching back reference, and
/// all entry, link and usage counts are correct.
final class NameChecks {
  private static final int LARGE_ROWS = 64;

  private final FsckContext context;

  private final CountReconciler reconciler;

  /// The last entry scanned, and the running entry and subdirectory counts of its directory.
  private Optional<Dentry> lastEntry = Optional.empty();

  private long entries;
  private int directories;

  /// The last extended attribute scanned, and the running total for its inode.
  private Optional<ExtendedAttribute> lastAttribute = Optional.empty();

  private long attributeBytes;

  NameChecks(FsckContext context, CountReconciler reconciler) {
    this.context = context;
    this.reconciler = reconciler;
  }

  List<TableScan<?>> passes() {
    return List.of(
        new TableScan<Inode>(RowRange.all(Table.INODE), this::checkInode),
        new TableScan<Dentry>(RowRange.all(Table.DENTRY), this::checkEntry, this::endDirectory),
        new TableScan<LinkName>(RowRange.all(Table.LINK_NAME), this::checkLinkName),
        new TableScan<DetachedInode>(
            DetachedInode.all(), row -> recordUnlinked(row.namespace(), row.inode())),
        new TableScan<TrashedInode>(
            RowRange.all(Table.TRASH), row -> recordUnlinked(row.namespace(), row.inode())),
        new TableScan<StagedInode>(
            RowRange.all(Table.STAGED), row -> recordUnlinked(row.namespace(), row.inode())),
        new TableScan<UploadPart>(
            RowRange.all(Table.UPLOAD_PART), row -> recordUnlinked(row.namespace(), row.inode())),
        new TableScan<MultipartUpload>(
            RowRange.all(Table.MULTIPART_UPLOAD),
            LARGE_ROWS,
            row -> row.inode().ifPresent(it -> recordUnlinked(row.id().namespace(), it)),
            () -> {}),
        new TableScan<ExtendedAttribute>(
            RowRange.all(Table.EXTENDED_ATTRIBUTE),
            LARGE_ROWS,
            this::countAttribute,
            this::endAttributes),
        new TableScan<Acl>(
            RowRange.all(Table.ACL),
            row ->
                reconciler.addRecorded(
                    CheckedCount.ACL_REFERENCES.of(row.namespace(), row.id()), row.refCount())),
        new TableScan<DirectoryQuota>(RowRange.all(Table.DIRECTORY_QUOTA), this::countQuota),
        new TableScan<Counter>(RowRange.all(Table.COUNTER), this::recordCounter));
  }

  private void recordUnlinked(int namespace, InodeId inode) {
    reconciler.addRecorded(CheckedCount.UNLINKED.of(namespace, inode.value()), 1);
  }

  private void checkInode(Inode inode) {
    int namespace = inode.namespace();
    reconciler.addActual(CheckedCount.INODES.of(namespace, 0), 1);
    reconciler.addActual(
        CheckedCount.QUOTA_INODES.of(namespace, inode.extras().quota()),
        referenceCount(inode.extras().quota()));
    reconciler.addActual(
        CheckedCount.ACL_REFERENCES.of(namespace, inode.extras().acl()),
        referenceCount(inode.extras().acl()));
    reconciler.addActual(
        CheckedCount.ACL_REFERENCES.of(namespace, inode.extras().defaultAcl()),
        referenceCount(inode.extras().defaultAcl()));
    if (inode.fileKey() != 0) {
      reconciler.addActual(CheckedCount.KEY_FILES.of(namespace, inode.fileKey()), 1);
    }
    if (inode.links() == 0) {
      reconciler.addActual(CheckedCount.UNLINKED.of(namespace, inode.id().value()), 1);
    } else if (!inode.id().equals(InodeId.ROOT)) {
      context.require(hasPrimaryEntry(inode), inode, "has no directory entry for its primary link");
    }
    if (inode.isDirectory()) {
      boolean empty = context.state().scan(Dentry.of(namespace, inode.id()), 1).isEmpty();
      context.require(
          empty == (inode.children() == 0),
          inode,
          "has an incorrect count of " + inode.children() + " entries");
      context.require(
          !empty || inode.links() == 0 || inode.links() == 2,
          inode,
          "is empty but has an incorrect link count");
    } else if (inode.links() > 0) {
      int others = inode.links() == 1 ? 0 : countExtraLinks(inode);
      context.require(
          inode.links() == 1 + others,
          inode,
          "has an incorrect count of " + inode.links() + " links");
    }
    if (inode.extras().attributeBytes() > 0) {
      boolean none = context.state().scan(ExtendedAttribute.of(namespace, inode.id()), 1).isEmpty();
      context.require(!none, inode, "records extended attributes but has none");
    }
  }

  /// @param id a row ID; 0 for none
  private static int referenceCount(long id) {
    return id == 0 ? 0 : 1;
  }

  /// A quota's usage is that of the inodes assigned to it plus that of its nested quotas.
  private void countQuota(DirectoryQuota row) {
    int namespace = row.namespace();
    reconciler.addRecorded(
        CheckedCount.QUOTA_INODES.of(namespace, row.directory().value()), row.inodes());
    reconciler.addRecorded(
        CheckedCount.QUOTA_BYTES.of(namespace, row.directory().value()), row.bytes());
    if (row.outer() != 0) {
      reconciler.addActual(CheckedCount.QUOTA_INODES.of(namespace, row.outer()), row.inodes());
      reconciler.addActual(CheckedCount.QUOTA_BYTES.of(namespace, row.outer()), row.bytes());
    }
  }

  private boolean hasPrimaryEntry(Inode inode) {
    if (inode.extras().name().isEmpty() || inode.parent() < 1) {
      return false;
    }
    Name name = new Name(inode.extras().name());
    return context
        .get(Dentry.key(inode.namespace(), new InodeId(inode.parent()), name))
        .filter(found -> found.child().equals(inode.id()))
        .isPresent();
  }

  private int countExtraLinks(Inode inode) {
    return context.state().scan(LinkName.of(inode.namespace(), inode.id()), inode.links()).size();
  }

  private void checkEntry(Dentry row) {
    boolean same =
        lastEntry
            .filter(
                last -> last.namespace() == row.namespace() && last.parent().equals(row.parent()))
            .isPresent();
    if (!same) {
      endDirectory();
    }
    lastEntry = Optional.of(row);
    entries++;
    directories += row.type() == FileType.DIRECTORY ? 1 : 0;
    Optional<Inode> child = context.inode(row.namespace(), row.child());
    String subject =
        "entry \""
            + row.name().value()
            + "\" in "
            + FsckContext.describeInode(row.namespace(), row.parent());
    context.require(
        child.isPresent(), subject, "refers to inode " + row.child() + ", which does not exist");
    child.ifPresent(inode -> {
      context.require(
          inode.type() == row.type(), inode, "has a different type than its directory entry");
      context.require(hasBackReference(inode, row), inode, "has no back reference to " + subject);
    });
  }

  private boolean hasBackReference(Inode inode, Dentry row) {
    boolean first =
        inode.parent() == row.parent().value() && inode.extras().name().equals(row.name().value());
    return first || context.get(LinkName.of(row).key()).isPresent();
  }

  private void endDirectory() {
    lastEntry.ifPresent(last -> {
      Optional<Inode> parent = context.inode(last.namespace(), last.parent());
      String subject = FsckContext.describeInode(last.namespace(), last.parent());
      context.require(
          parent.filter(Inode::isDirectory).isPresent(),
          subject,
          "has entries but is not a directory");
      parent.ifPresent(inode -> {
        context.require(
            inode.children() == entries,
            inode,
            "records " + inode.children() + " entries, but has " + entries);
        context.require(
            inode.links() == 0 || inode.links() == 2 + directories,
            inode,
            "records " + inode.links() + " links, but has " + (2 + directories));
      });
    });
    lastEntry = Optional.empty();
    entries = 0;
    directories = 0;
  }

  /// Each additional link needs a matching entry and must be included in the file's link count.
  private void checkLinkName(LinkName row) {
    Optional<Dentry> dentry =
        context
            .get(Dentry.key(row.namespace(), row.parent(), row.name()))
            .filter(found -> found.child().equals(row.inode()));
    boolean counted =
        context.inode(row.namespace(), row.inode()).filter(inode -> inode.links() > 1).isPresent();
    context.require(
        dentry.isPresent() && counted,
        FsckContext.describeInode(row.namespace(), row.inode()),
        "has a stale back reference to \"" + row.name().value() + "\"");
  }

  private void countAttribute(ExtendedAttribute row) {
    boolean same =
        lastAttribute
            .filter(last -> last.namespace() == row.namespace() && last.inode().equals(row.inode()))
            .isPresent();
    if (!same) {
      endAttributes();
    }
    lastAttribute = Optional.of(row);
    attributeBytes += ExtendedAttributes.bytes(row);
  }

  private void endAttributes() {
    lastAttribute.ifPresent(last -> {
      Optional<Inode> inode = context.inode(last.namespace(), last.inode());
      context.require(
          inode.filter(it -> it.extras().attributeBytes() == attributeBytes).isPresent(),
          FsckContext.describeInode(last.namespace(), last.inode()),
          "has an incorrect extended attribute size or does not exist");
    });
    lastAttribute = Optional.empty();
    attributeBytes = 0;
  }

  private void recordCounter(Counter row) {
    CheckedCount count =
        switch (row.kind()) {
          case INODES_LIVE -> CheckedCount.INODES;
          case BYTES_LIVE -> CheckedCount.BYTES;
          case ERASURE_CODED_BYTES -> CheckedCount.ERASURE_CODED_BYTES;
          case INLINE_BYTES -> CheckedCount.INLINE_BYTES;
          case RETAINED_BYTES -> CheckedCount.RETAINED_BYTES;
          case HISTORY_BYTES -> CheckedCount.HISTORY_BYTES;
          case HISTORY_ROWS -> CheckedCount.HISTORY_ROWS;
          case SNAPSHOTS -> CheckedCount.SNAPSHOTS;
          case NEWEST_SNAPSHOT -> CheckedCount.NEWEST_SNAPSHOT;
          case FILE_VERSIONS -> CheckedCount.FILE_VERSIONS;
          case DELETED_RESTORE_POINTS -> CheckedCount.DELETED_RESTORE_POINTS;
          default -> null; // cannot be recomputed
        };
    if (count != null) {
      reconciler.addRecorded(count.of(row.scope(), 0), row.value());
    }
  }
}
