package io.skerry.metadata.rules.object;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.share.Restrictions;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Keeps the [Restrictions] of an object's data on the unlinked file that holds it, until that is
/// published. Such a file is always owner-only, so the owner's execute bit marks private data.
public record PendingRestrictions(Overlay state, Caller caller) {
  private static final int PRIVATE = 0100;

  Restrictions of(Inode data) {
    return new Restrictions(
        (data.ownership().mode() & PRIVATE) != 0, Restrictions.of(state, data).exclusions());
  }

  /// Returns the file with further restrictions, and stores it.
  public Inode add(Inode data, Restrictions added) throws RejectedException {
    if (added.equals(Restrictions.NONE)) {
      return data;
    }
    Inode excluding = new Restrictions(false, added.exclusions()).applyTo(state, caller, data);
    Inode.Ownership ownership = excluding.ownership();
    Inode marked =
        excluding.withOwnership(
            ownership.withMode(ownership.mode() | (added.isPrivate() ? PRIVATE : 0)));
    state.put(marked);
    return marked;
  }

  /// Like [#add], with the restrictions of a part that is appended to the file.
  public Inode join(Inode data, Inode part) throws RejectedException {
    return add(data, of(part));
  }
}
