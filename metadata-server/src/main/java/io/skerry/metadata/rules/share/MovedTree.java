package io.skerry.metadata.rules.share;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.rules.permission.TreeOwnership;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/// Updates the ACLs of a file or tree that has moved into or out of a shared directory, so that
/// sharing depends on where an entry is and not on where it was created.
public final class MovedTree {
  /// Maximum number of entries, because the update blocks the commit loop.
  public static final int MAX_ENTRIES = 2_000;

  private final Overlay state;
  private final Caller caller;
  private final ShareAcls acls;

  public MovedTree(Overlay state, Caller caller, long nowNanos) {
    this.state = state;
    this.caller = caller;
    this.acls = new ShareAcls(state, caller, nowNanos);
  }

  /// Updates an inode that is now linked in `to`. A mirror service copies ACLs itself.
  ///
  /// @throws RejectedException CROSS_NAMESPACE for a large tree, which makes `mv` copy it
  public void update(RowKey<Inode> moved, Inode from, Inode to) throws RejectedException {
    if (from.id().equals(to.id()) || caller.isMirror()) {
      return;
    }
    TreeOwnership.requireMayMove(state, caller, from.id(), to);
    ShareCoverage before = ShareCoverage.of(state, from.namespace(), from.id());
    ShareCoverage after = ShareCoverage.of(state, to.namespace(), to.id());
    Inode root = state.get(moved).orElseThrow();
    requireNoHardLinks(root, before, after);
    new LockoutCheck(state, caller).requireMovable(root, from.id(), to);
    List<Share.Grantee> changed =
        Stream.concat(before.grantees().stream(), after.grantees().stream())
            .distinct()
            .filter(
                it -> before.role(it) != after.role(it) || !before.owners().equals(after.owners()))
            .toList();
    if (changed.isEmpty()) {
      return;
    }
    TreePage page = TreePage.read(state, caller, root, List.of(), MAX_ENTRIES + 1);
    if (page.entries().size() > MAX_ENTRIES) {
      throw new RejectedException(
          ErrorCode.CROSS_NAMESPACE,
          "Cannot move more than "
              + MAX_ENTRIES
              + " entries into or out of a shared directory at once; copy the tree, or move it in"
              + " parts");
    }
    update(root, page, after, (inode, coverage) -> moved(inode, coverage, changed, before));
  }

  /// Refuses to let a member take one name of a file out of a shared directory while another stays,
  /// because later edits would remain readable after the member's removal. Also applies the
  /// [LockoutCheck].
  ///
  /// @param file the file that gets a name in `to`, or a tree that moves there
  /// @param from the directory that has or had it
  public void requireLinkable(Inode file, InodeId from, Inode to) throws RejectedException {
    if (caller.grants().hasShares()) {
      requireNoHardLinks(
          file,
          ShareCoverage.of(state, to.namespace(), from),
          ShareCoverage.of(state, to.namespace(), to.id()));
      new LockoutCheck(state, caller).requireMovable(file, from, to);
    }
  }

  private void requireNoHardLinks(Inode root, ShareCoverage before, ShareCoverage after)
      throws RejectedException {
    if (!caller.grants().hasShares() || after.directories().containsAll(before.directories())) {
      return;
    }
    TreePage page = TreePage.read(state, caller, root, List.of(), MAX_ENTRIES + 1);
    if (page.unreadable() > 0
        || page.entries().size() > MAX_ENTRIES
        || Stream.concat(
                Stream.of(root),
                page.entries().stream().flatMap(it -> state.get(it.childKey()).stream()))
            .anyMatch(it -> !it.isDirectory() && it.links() > 1)) {
      throw new RejectedException(
          ErrorCode.CROSS_NAMESPACE,
          "A member cannot take hard links out of a shared directory, or trees that are unreadable"
              + " or have more than "
              + MAX_ENTRIES
              + " entries; copy the files instead");
    }
  }

  /// Updates a tree that was restored from the trash, for the shares that were changed or removed
  /// while it was there. Only entries that were already shared get new grantees, and no mask is
  /// raised. Of a large tree, only the first [#MAX_ENTRIES] entries are updated.
  public void updateRestored(RowKey<Inode> restored, Inode directory) {
    ShareCoverage shares = ShareCoverage.of(state, directory.namespace(), directory.id());
    Inode root = state.get(restored).orElseThrow();
    if (!shares.at(root).shares().isEmpty()) {
      update(
          root, TreePage.read(state, caller, root, List.of(), MAX_ENTRIES), shares, this::restored);
    }
  }

  private Optional<ShareAcls.Update> restored(Inode inode, ShareCoverage coverage) {
    List<Share.Grantee> grantees =
        coverage.shares().stream().map(Share::grantee).distinct().toList();
    return Optional.of(new ShareAcls.Update(coverage, grantees, List.of(), /* keepMask= */ true))
        .filter(
            _ -> coverage.isShared() ? acls.isMarked(inode, coverage) : inode.extras().acl() != 0);
  }

  private void update(
      Inode root,
      TreePage page,
      ShareCoverage parent,
      BiFunction<Inode, ShareCoverage, Optional<ShareAcls.Update>> updates) {
    Map<InodeId, ShareCoverage> directories = new TreeMap<>();
    directories.put(root.id(), parent.at(root));
    updates.apply(root, parent.at(root)).ifPresent(it -> acls.apply(root, it));
    for (Dentry entry : page.entries()) {
      Inode inode = state.get(entry.childKey()).orElseThrow();
      ShareCoverage coverage = Objects.requireNonNull(directories.get(entry.parent())).at(inode);
      directories.put(inode.id(), coverage);
      updates.apply(inode, coverage).ifPresent(it -> acls.apply(inode, it));
    }
  }

  /// The caller keeps the entries that give it access to other users' files.
  private Optional<ShareAcls.Update> moved(
      Inode inode, ShareCoverage coverage, List<Share.Grantee> changed, ShareCoverage before) {
    boolean owned = Permissions.isOwnerOrSuperuser(caller, inode);
    List<Share.Grantee> grantees =
        changed.stream()
            .filter(it -> owned || !caller.is(it) || coverage.role(it).includes(before.role(it)))
            .toList();
    boolean marked = acls.isMarked(inode, coverage) || acls.isMarked(inode, before);
    return Optional.of(new ShareAcls.Update(coverage, grantees, before.owners(), marked));
  }

  /// Keeps a private file of a shared directory private when its owner saves it by renaming a new
  /// file over it, because the new file was created with access for the members.
  public void keepPrivate(RowKey<Inode> moved, Inode replaced, Inode directory) {
    Inode file = state.get(moved).orElseThrow();
    Inode.Ownership ownership = file.ownership();
    if (file.type() == FileType.REGULAR
        && replaced.type() == FileType.REGULAR
        && (replaced.ownership().mode() & 077) == 0
        && (ownership.mode() & 070) != 0
        && file.extras().acl() != 0
        && ownership.uid() == caller.uid()
        && replaced.ownership().uid() == caller.uid()
        && !caller.isMirror()
        && acls.isMarked(file, ShareCoverage.of(state, file.namespace(), directory.id()))) {
      Inode.Ownership restricted =
          new Inode.Ownership(ownership.uid(), ownership.gid(), ownership.mode() & ~070);
      state.put(FileKeys.markExposedIfRestricted(file, file.withOwnership(restricted)));
    }
  }
}
