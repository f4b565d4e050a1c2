package io.skerry.metadata.rules.share;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Offers;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.rules.permission.TreeOwnership;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.stream.Stream;

/// The rules for giving a file or tree a name in another directory. Shares apply by location, so
/// nothing below the entry changes.
public record MovedTree(Overlay state, Caller caller) {
  /// Bounds the rows that one check reads, because it blocks the commit loop.
  static final int MAX_ENTRIES = 2_000;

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
    if (caller.grants().hasShares()
        && !after.directories().containsAll(before.directories())
        && mayHaveHardLinks(entry)) {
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

  /// Through a name that stays behind, later edits would remain readable after the member's
  /// removal. Examines the namespace's hard links or the tree, whichever is small.
  private boolean mayHaveHardLinks(Inode root) {
    if (!root.isDirectory()) {
      return root.links() > 1;
    }
    int namespace = root.namespace();
    List<LinkName> links = state.forHistory().scan(LinkName.of(namespace), MAX_ENTRIES + 1);
    if (links.size() <= MAX_ENTRIES) {
      return links.stream()
          .flatMap(it -> Stream.of(it.parent(), it.inode()))
          .distinct()
          .anyMatch(it ->
              ShareCoverage.chain(state, namespace, it).stream()
                  .anyMatch(step -> step.id().equals(root.id())));
    }
    List<Inode> tree = TreeSample.read(state, root, MAX_ENTRIES + 1);
    return tree.size() > MAX_ENTRIES
        || tree.stream().anyMatch(it -> !it.isDirectory() && it.links() > 1);
  }
}
