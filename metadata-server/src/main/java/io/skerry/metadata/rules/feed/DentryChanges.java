package io.skerry.metadata.rules.feed;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The directory entries that a command removed and added, derived from its row changes. Used to
/// keep the back references from inodes to their links current, independently of the command.
public record DentryChanges(List<Dentry> removed, List<Dentry> added) {
  public static final DentryChanges NONE = new DentryChanges(List.of(), List.of());

  /// Computes a command's dentry changes and updates the back references.
  ///
  /// @param overlay the command's changes
  /// @param before the state before the command
  public static DentryChanges apply(Overlay overlay, StateReader before) {
    Map<RowKey<?>, Optional<Row>> changed = overlay.changed(Table.DENTRY);
    if (changed.isEmpty()) {
      return NONE;
    }
    DentryChanges entries = of(changed, before);
    for (Dentry entry : entries.removed) {
      inode(overlay, entry)
          .ifPresentOrElse(
              it -> removeLink(overlay, it, entry),
              () -> removeLinkOfDeleted(overlay, before, entry));
    }
    for (Dentry entry : entries.added) {
      addLink(overlay, inode(overlay, entry).orElseThrow(), entry);
    }
    for (Dentry entry : entries.removed) {
      inode(overlay, entry).ifPresent(it -> promote(overlay, it));
    }
    return entries;
  }

  /// Computes the dentry changes without updating inodes.
  @SuppressWarnings("unchecked") // keys of the dentry table are RowKey<Dentry>
  public static DentryChanges of(Map<RowKey<?>, Optional<Row>> changed, StateReader before) {
    List<Dentry> removed = new ArrayList<>();
    List<Dentry> added = new ArrayList<>();
    changed.forEach((key, row) -> {
      Optional<Dentry> previous = before.get((RowKey<Dentry>) key);
      Optional<Dentry> current = row.map(Dentry.class::cast);
      if (!previous.map(Dentry::child).equals(current.map(Dentry::child))) {
        previous.ifPresent(removed::add);
        current.ifPresent(added::add);
      }
    });
    return new DentryChanges(removed, added);
  }

  private static Optional<Inode> inode(Overlay overlay, Dentry entry) {
    return overlay.get(entry.childKey());
  }

  private static void removeLink(Overlay overlay, Inode inode, Dentry entry) {
    if (inode.isDirectory()) {
      return; // a directory's only name is overwritten or deleted with it
    }
    if (isPrimaryLink(inode, entry)) {
      overlay.put(inode.withName(inode.links() == 0 ? inode.parent() : 0, ""));
    } else {
      overlay.delete(LinkName.of(entry).key());
    }
  }

  /// Removes a back reference of a deleted inode, which may have lost several links at once.
  private static void removeLinkOfDeleted(Overlay overlay, StateReader before, Dentry entry) {
    before
        .get(entry.childKey())
        .filter(inode -> !inode.isDirectory() && inode.links() > 1)
        .ifPresent(inode -> overlay.delete(LinkName.of(entry).key()));
  }

  private static boolean isPrimaryLink(Inode file, Dentry entry) {
    return file.parent() == entry.parent().value()
        && file.extras().name().equals(entry.name().value());
  }

  private static void addLink(Overlay overlay, Inode inode, Dentry entry) {
    if (inode.isDirectory() || inode.extras().name().isEmpty()) {
      overlay.put(inode.withName(entry.parent().value(), entry.name().value()));
    } else {
      overlay.put(LinkName.of(entry));
    }
  }

  /// Promotes another link if the file has lost its primary link.
  private static void promote(Overlay overlay, Inode inode) {
    if (inode.isDirectory() || inode.links() == 0 || !inode.extras().name().isEmpty()) {
      return;
    }
    for (LinkName next : overlay.scan(LinkName.of(inode.namespace(), inode.id()), 1)) {
      overlay.delete(next.key());
      overlay.put(inode.withName(next.parent().value(), next.name().value()));
    }
  }
}
