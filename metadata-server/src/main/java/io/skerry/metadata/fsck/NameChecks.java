package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Acl;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.DetachedInode;
import io.skerry.metadata.model.DirectoryQuota;
import io.skerry.metadata.model.ExtendedAttribute;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.LinkName;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.TrashedInode;
import io.skerry.metadata.rules.inode.ExtendedAttributes;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// Checks the directory tree: every entry refers to an inode with a matching back reference, and
/// all entry, link and usage counts are correct.
final class NameChecks {
  private static final byte[] ALL = new byte[0];
  private static final int LARGE_ROWS = 64;


  private final FsckContext sight;

  private final CountReconciler ledger;

  /// The last entry scanned, and the running entry and subdirectory counts of its directory.
  private Optional<Dentry> entry = Optional.empty();

  private long entries;
  private int directories;

  /// The last extended attribute scanned, and the running total for its inode.
  private Optional<ExtendedAttribute> attribute = Optional.empty();

  private long attributeBytes;

  NameChecks(FsckContext sight, CountReconciler ledger) {
    this.sight = sight;
    this.ledger = ledger;
  }

  List<TableScan<?>> passes() {
    return List.of(
        new TableScan<Inode>(RowRange.all(Table.INODE, ALL), this::inode),
        new TableScan<Dentry>(RowRange.all(Table.DENTRY, ALL), this::entry, this::endDirectory),
        new TableScan<LinkName>(RowRange.all(Table.LINK_NAME, ALL), this::name),
        new TableScan<DetachedInode>(
            DetachedInode.all(),
            row -> ledger.says(CheckedCount.NAMELESS.of(row.namespace(), row.inode().value()), 1)),
        new TableScan<TrashedInode>(
            RowRange.all(Table.TRASH, ALL),
            row -> ledger.says(CheckedCount.NAMELESS.of(row.namespace(), row.inode().value()), 1)),
        new TableScan<ExtendedAttribute>(
            RowRange.all(Table.EXTENDED_ATTRIBUTE, ALL),
            LARGE_ROWS,
            this::attribute,
            this::endAttributes),
        new TableScan<Acl>(
            RowRange.all(Table.ACL, ALL),
            row -> ledger.says(CheckedCount.ACL_USES.of(row.namespace(), row.id()), row.uses())),
        new TableScan<DirectoryQuota>(RowRange.all(Table.DIRECTORY_QUOTA, ALL), this::quota),
        new TableScan<Counter>(RowRange.all(Table.COUNTER, ALL), this::counter));
  }

  private void inode(Inode inode) {
    int namespace = inode.namespace();
    ledger.found(CheckedCount.INODES.of(namespace, 0), 1);
    ledger.found(
        CheckedCount.QUOTA_INODES.of(namespace, inode.extras().quota()),
        used(inode.extras().quota()));
    ledger.found(
        CheckedCount.ACL_USES.of(namespace, inode.extras().acl()), used(inode.extras().acl()));
    ledger.found(
        CheckedCount.ACL_USES.of(namespace, inode.extras().defaultAcl()),
        used(inode.extras().defaultAcl()));
    if (inode.fileKey() != 0) {
      ledger.found(CheckedCount.KEY_FILES.of(namespace, inode.fileKey()), 1);
    }
    if (inode.links() == 0) {
      ledger.found(CheckedCount.NAMELESS.of(namespace, inode.id().value()), 1);
    } else if (!inode.id().equals(InodeId.ROOT)) {
      sight.require(named(inode), inode, "has no directory entry for its primary link");
    }
    if (inode.directory()) {
      boolean empty = sight.state().scan(Dentry.of(namespace, inode.id()), 1).isEmpty();
      sight.require(
          empty == (inode.children() == 0), inode, "has an incorrect count of " + inode.children() + " entries");
      sight.require(
          !empty || inode.links() == 0 || inode.links() == 2, inode, "is empty but has an incorrect link count");
    } else if (inode.links() > 0) {
      int others = inode.links() == 1 ? 0 : names(inode);
      sight.require(inode.links() == 1 + others, inode, "has an incorrect count of " + inode.links() + " links");
    }
    if (inode.extras().attributeBytes() > 0) {
      boolean none = sight.state().scan(ExtendedAttribute.of(namespace, inode.id()), 1).isEmpty();
      sight.require(!none, inode, "records extended attributes but has none");
    }
  }

  /// @param id a row ID; 0 for none
  private static int used(long number) {
    return number == 0 ? 0 : 1;
  }

  /// A quota's usage is that of the inodes assigned to it plus that of its nested quotas.
  private void quota(DirectoryQuota row) {
    int namespace = row.namespace();
    ledger.says(CheckedCount.QUOTA_INODES.of(namespace, row.directory().value()), row.inodes());
    ledger.says(CheckedCount.QUOTA_BYTES.of(namespace, row.directory().value()), row.bytes());
    if (row.outer() != 0) {
      ledger.found(CheckedCount.QUOTA_INODES.of(namespace, row.outer()), row.inodes());
      ledger.found(CheckedCount.QUOTA_BYTES.of(namespace, row.outer()), row.bytes());
    }
  }

  private boolean named(Inode inode) {
    if (inode.extras().name().isEmpty() || inode.parent() < 1) {
      return false;
    }
    Name name = new Name(inode.extras().name());
    return sight
        .state()
        .get(Dentry.key(inode.namespace(), new InodeId(inode.parent()), name))
        .filter(found -> found.child().equals(inode.id()))
        .isPresent();
  }

  private int names(Inode inode) {
    return sight.state().scan(LinkName.of(inode.namespace(), inode.id()), inode.links()).size();
  }

  private void entry(Dentry row) {
    boolean same =
        entry
            .filter(
                last -> last.namespace() == row.namespace() && last.parent().equals(row.parent()))
            .isPresent();
    if (!same) {
      endDirectory();
    }
    entry = Optional.of(row);
    entries++;
    directories += row.type() == FileType.DIRECTORY ? 1 : 0;
    Optional<Inode> child = sight.inode(row.namespace(), row.child());
    String about =
        "entry \""
            + row.name().value()
            + "\" in "
            + FsckContext.number(row.namespace(), row.parent());
    sight.require(child.isPresent(), about, "refers to inode " + row.child() + ", which does not exist");
    child.ifPresent(
        inode -> {
          sight.require(inode.type() == row.type(), inode, "has a different type than its directory entry");
          sight.require(knows(inode, row), inode, "has no back reference to " + about);
        });
  }

  private boolean knows(Inode inode, Dentry row) {
    boolean first =
        inode.parent() == row.parent().value() && inode.extras().name().equals(row.name().value());
    return first || sight.state().get(LinkName.of(row).key()).isPresent();
  }

  private void endDirectory() {
    entry.ifPresent(
        last -> {
          Optional<Inode> parent = sight.inode(last.namespace(), last.parent());
          String about = FsckContext.number(last.namespace(), last.parent());
          sight.require(
              parent.filter(Inode::directory).isPresent(),
              about,
              "has entries but is not a directory");
          parent.ifPresent(
              inode -> {
                sight.require(
                    inode.children() == entries,
                    inode,
                    "records " + inode.children() + " entries, but has " + entries);
                sight.require(
                    inode.links() == 0 || inode.links() == 2 + directories,
                    inode,
                    "records " + inode.links() + " links, but has " + (2 + directories));
              });
        });
    entry = Optional.empty();
    entries = 0;
    directories = 0;
  }

  /// Each additional link needs a matching entry and must be included in the file's link count.
  private void name(LinkName row) {
    Optional<Dentry> there =
        sight
            .state()
            .get(Dentry.key(row.namespace(), row.parent(), row.name()))
            .filter(found -> found.child().equals(row.inode()));
    boolean counted =
        sight.inode(row.namespace(), row.inode()).filter(inode -> inode.links() > 1).isPresent();
    sight.require(
        there.isPresent() && counted,
        FsckContext.number(row.namespace(), row.inode()),
        "has a stale back reference to \"" + row.name().value() + "\"");
  }

  private void attribute(ExtendedAttribute row) {
    boolean same =
        attribute
            .filter(last -> last.namespace() == row.namespace() && last.inode().equals(row.inode()))
            .isPresent();
    if (!same) {
      endAttributes();
    }
    attribute = Optional.of(row);
    attributeBytes += ExtendedAttributes.bytes(row);
  }

  private void endAttributes() {
    attribute.ifPresent(
        last -> {
          Optional<Inode> inode = sight.inode(last.namespace(), last.inode());
          sight.require(
              inode.filter(it -> it.extras().attributeBytes() == attributeBytes).isPresent(),
              FsckContext.number(last.namespace(), last.inode()),
              "has an incorrect extended attribute size or does not exist");
        });
    attribute = Optional.empty();
    attributeBytes = 0;
  }

  private void counter(Counter row) {
    switch (row.kind()) {
      case INODES_LIVE -> ledger.says(CheckedCount.INODES.of(row.scope(), 0), row.last());
      case BYTES_LIVE -> ledger.says(CheckedCount.BYTES.of(row.scope(), 0), row.last());
      case CODED_BYTES -> ledger.says(CheckedCount.CODED_BYTES.of(row.scope(), 0), row.last());
      case INLINE_BYTES -> ledger.says(CheckedCount.INLINE_BYTES.of(0, 0), row.last());
      case HELD_BYTES -> ledger.says(CheckedCount.HELD_BYTES.of(0, 0), row.last());
      default -> {
        // The other counters cannot be recomputed here.
      }
    }
  }
}
