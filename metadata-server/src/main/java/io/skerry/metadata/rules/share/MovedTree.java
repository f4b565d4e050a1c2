package io.skerry.metadata.rules.share;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Offers;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.rules.permission.TreeOwnership;
import io.skerry.metadata.rules.permission.TreeSurvey;
import io.skerry.metadata.rules.permission.UnconvertedEntries;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;

/// The rules for giving a file or tree a name in another directory. Shares apply by location, so
/// nothing below the entry changes.
public record MovedTree(Overlay state, Caller caller) {

  /// Checks a move before it is made, and returns the entry's new offer.
  ///
  /// @throws RejectedException CROSS_NAMESPACE, which makes `mv` copy and delete instead
  public Sharing.Offer move(Inode entry, InodeId from, Inode to) throws RejectedException {
    if (!from.equals(to.id()) && !caller.isMirror()) {
      TreeOwnership.requireMayMove(state, caller, from, to);
    }
    return link(entry, from, to);
  }

  /// Like [#move], for a further hard link or an entry that returns from the trash.
  public Sharing.Offer link(Inode entry, InodeId from, Inode to) throws RejectedException {
    if (from.equals(to.id()) || caller.isMirror()) {
      return entry.sharing().offer();
    }
    ShareCoverage before = ShareCoverage.of(state, to.namespace(), from);
    ShareCoverage after = ShareCoverage.of(state, to.namespace(), to.id());
    if (!before.unconverted().equals(after.unconverted())) {
      throw new RejectedException(
          ErrorCode.CROSS_NAMESPACE,
          FormatLevel.notFinalized("Moving into or out of this shared directory"));
    }
    if (entry.sharing().offer() != Sharing.Offer.INHERITED
        && UnconvertedEntries.contains(state, to)) {
      throw new RejectedException(
          ErrorCode.CROSS_NAMESPACE,
          "The destination's shares are being converted after the upgrade; copy the files instead");
    }
    if (caller.grants().hasShares()
        && !after.directories().containsAll(before.directories())
        && hasHardLinks(entry)) {
      throw new RejectedException(
          ErrorCode.CROSS_NAMESPACE,
          "A member cannot take hard links out of a shared directory; copy the files instead");
    }
    new LockoutCheck(state, caller).requireMovable(entry, from, to);
    return new Offers(state, caller).afterMove(entry, to.id());
  }

  /// Stores the result of [#move] or [#link].
  public void offer(RowKey<Inode> moved, Sharing.Offer offer) {
    Inode entry = state.get(moved).orElseThrow();
    if (entry.sharing().offer() != offer) {
      state.put(entry.withSharing(entry.sharing().withOffer(offer)));
    }
  }

  /// Records whether an entry has got its new name from a colleague, who could turn the owner's
  /// script into a Git hook. The owner's rename does not speak for the other names of a file.
  public void recordMover(RowKey<Inode> moved) {
    Inode entry = state.get(moved).orElseThrow();
    boolean earlier = entry.extras().movedByOther();
    boolean byOther =
        caller.uid() == entry.ownership().uid()
            ? earlier && !entry.isDirectory() && entry.links() > 1
            : earlier || !caller.superuser();
    if (byOther != earlier && state.hasFormat(FormatLevel.RELEASE_0_2)) {
      state.put(entry.withExtras(entry.extras().withMovedByOther(byOther)));
    }
  }

  /// Through a name that stays behind, later edits would remain readable after the member's
  /// removal.
  private boolean hasHardLinks(Inode root) throws RejectedException {
    boolean possible =
        !root.isDirectory() || !state.forHistory().scan(LinkName.of(root.namespace()), 1).isEmpty();
    return possible && TreeSurvey.of(state, caller, root).hardLinks();
  }
}
