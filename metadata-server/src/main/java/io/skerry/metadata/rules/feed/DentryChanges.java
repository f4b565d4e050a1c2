package io.skerry.metadata.rules.feed;

import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.LinkName;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The directory entries that a command removed and added, derived from its row changes. Used to
/// keep the back references from inodes to their links current, independently of the command.
public record DentryChanges(List<Dentry> gone, List<Dentry> come) {
  private static final DentryChanges NONE = new DentryChanges(List.of(), List.of());

  /// Computes a command's dentry changes and updates the back references.
  ///
  /// @param overlay the command's changes
  /// @param before the state before the command
  public static DentryChanges settle(Overlay own, StateReader before) {
    Map<RowKey<?>, Optional<Row>> changed = own.changed(Table.DENTRY);
    if (changed.isEmpty()) {
      return NONE;
    }
    DentryChanges entries = of(changed, before);
    for (Dentry entry : entries.gone) {
      inode(own, entry)
          .ifPresentOrElse(it -> lose(own, it, entry), () -> forget(own, before, entry));
    }
    for (Dentry entry : entries.come) {
      gain(own, inode(own, entry).orElseThrow(), entry);
    }
    for (Dentry entry : entries.gone) {
      inode(own, entry).ifPresent(it -> promote(own, it));
    }
    return entries;
  }

  /// Computes the dentry changes without updating inodes.
  @SuppressWarnings("unchecked") // keys of the dentry table are RowKey<Dentry>
  public static DentryChanges of(Map<RowKey<?>, Optional<Row>> changed, StateReader before) {
    List<Dentry> gone = new ArrayList<>();
    List<Dentry> come = new ArrayList<>();
    changed.forEach(
        (key, row) -> {
          Optional<Dentry> was = before.get((RowKey<Dentry>) key);
          Optional<Dentry> now = row.map(Dentry.class::cast);
          if (!was.map(Dentry::child).equals(now.map(Dentry::child))) {
            was.ifPresent(gone::add);
            now.ifPresent(come::add);
          }
        });
    return new DentryChanges(gone, come);
  }

  private static Optional<Inode> inode(Overlay own, Dentry entry) {
    return own.get(Inode.key(entry.namespace(), entry.child()));
  }

  private static void lose(Overlay own, Inode inode, Dentry entry) {
    if (inode.directory()) {
      return; // a directory's only name is overwritten or deleted with it
    }
    if (first(inode, entry)) {
      own.put(inode.withName(0, ""));
    } else {
      own.delete(LinkName.of(entry).key());
    }
  }

  /// Removes a back reference of a deleted inode, which may have lost several links at once.
  private static void forget(Overlay own, StateReader before, Dentry entry) {
    before
        .get(Inode.key(entry.namespace(), entry.child()))
        .filter(inode -> !inode.directory() && inode.links() > 1)
        .ifPresent(inode -> own.delete(LinkName.of(entry).key()));
  }

  private static boolean first(Inode file, Dentry entry) {
    return file.parent() == entry.parent().value()
        && file.extras().name().equals(entry.name().value());
  }

  private static void gain(Overlay own, Inode inode, Dentry entry) {
    if (inode.directory() || inode.extras().name().isEmpty()) {
      own.put(inode.withName(entry.parent().value(), entry.name().value()));
    } else {
      own.put(LinkName.of(entry));
    }
  }

  /// Promotes another link if the file has lost its primary link.
  private static void promote(Overlay own, Inode inode) {
    if (inode.directory() || inode.links() == 0 || !inode.extras().name().isEmpty()) {
      return;
    }
    for (LinkName next : own.scan(LinkName.of(inode.namespace(), inode.id()), 1)) {
      own.delete(next.key());
      own.put(inode.withName(next.parent().value(), next.name().value()));
    }
  }
}
