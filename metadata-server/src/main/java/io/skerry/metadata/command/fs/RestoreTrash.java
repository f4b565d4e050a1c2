package io.skerry.metadata.command.fs;

import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.conversion.RestoredEntries;
import io.skerry.metadata.rules.inode.Dentries;
import io.skerry.metadata.rules.inode.ImplicitDirectories;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.inode.TrashPermissions;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Offers;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.TrashSuccessors;
import io.skerry.metadata.rules.permission.TreeOwnership;
import io.skerry.metadata.rules.share.BoundLinks;
import io.skerry.metadata.rules.share.MovedTree;
import io.skerry.metadata.rules.version.DeletedDirectories;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Restores a trash entry and its subtree. Outcome: the inode ID.
///
/// @param number sequence number of the {@link TrashedInode}
/// @param target the destination; empty for the original location
public record RestoreTrash(
    long nowNanos, Caller caller, int namespace, long number, Optional<FileTarget> target)
    implements NamespaceCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    TrashPermissions permissions = new TrashPermissions(state, caller, namespace);
    TrashedInode row =
        state
            .get(TrashedInode.key(namespace, number))
            .orElseThrow(() -> notFound(notFoundMessage()));
    Inode inode = state.get(Inode.key(namespace, row.inode())).orElseThrow();
    if (!permissions.canManage(row, inode)) {
      throw notFound(notFoundMessage());
    }
    PathWalk walk = new PathWalk(state, caller);
    PathWalk.Slot slot = destination(state, permissions, walk, row);
    new Inodes(state, nowNanos).requireCreatable(caller, slot);
    Inode directory = slot.directory();
    boolean parentChanged = !directory.id().equals(row.parent());
    if (inode.isDirectory() && parentChanged) {
      Permissions.require(state, caller, inode, Permissions.WRITE); // its ".." changes
    }
    if (!new TrashSuccessors(state, caller).allowTree(row, inode)) {
      throw new RejectedException(
          ErrorCode.PERMISSION_DENIED,
          "trash entry "
              + number
              + " was replaced by files that you may not read;"
              + " ask their owner or an administrator to restore it");
    }
    MovedTree tree = new MovedTree(state, caller);
    Optional<TrashPermissions.Ancestry> origin = remainingOrigin(permissions, row);
    Sharing.Offer offer =
        origin.isPresent()
            ? tree.link(inode, origin.get().directory().id(), directory)
            : new Offers(state, caller).afterMove(inode, directory.id());
    Inode restored = inode.withLinks(row.links()).withCtime(nowNanos);
    if (inode.isDirectory()) {
      walk.isSameOrAncestor(inode, directory); // called only to enforce the depth limit
      new DeletedDirectories(state, namespace).remove(inode.id());
      restored =
          (parentChanged ? Trash.withWatermark(state, restored) : restored)
              .withParent(directory.id());
    }
    state.delete(row.key());
    state.put(restored);
    new Dentries(state, nowNanos).add(directory, slot.name(), restored);
    tree.offer(restored.key(), offer);
    if (parentChanged || !slot.name().equals(row.name())) {
      tree.recordMover(restored.key());
    }
    endWithdrawnAccess(state, restored);
    return Outcome.done(inode.id().value());
  }

  /// The original directory may be in the trash too; its nearest remaining ancestor then decides.
  private static Optional<TrashPermissions.Ancestry> remainingOrigin(
      TrashPermissions permissions, TrashedInode row) {
    Optional<TrashPermissions.Ancestry> origin = permissions.ancestryOf(row);
    while (origin.filter(it -> !it.inPlace()).isPresent()) {
      origin = origin.get().parent();
    }
    return origin;
  }

  private void endWithdrawnAccess(Overlay state, Inode restored) {
    BoundLinks.endBelow(state, restored);
    RestoredEntries.update(state, restored.key(), nowNanos);
  }

  private PathWalk.Slot destination(
      Overlay state, TrashPermissions permissions, PathWalk walk, TrashedInode row)
      throws RejectedException {
    if (target.isPresent()) {
      if (target.get().namespace() != namespace) {
        throw new RejectedException(ErrorCode.CROSS_NAMESPACE);
      }
      PathWalk.Slot slot = walk.resolveSlot(target.get(), ErrorCode.ALREADY_EXISTS);
      TreeOwnership.requireMayMove(state, caller, row.parent(), slot.directory());
      return slot;
    }
    Optional<TrashPermissions.Ancestry> origin =
        permissions.ancestryOf(row).filter(TrashPermissions.Ancestry::isRestorable);
    if (origin.isEmpty()) {
      throw notFound(
          "The parent directory of \""
              + row.name()
              + "\" was also deleted; restore it first or specify a destination");
    }
    List<Name> missing = new ArrayList<>();
    TrashPermissions.Ancestry existing = origin.get();
    for (; !existing.inPlace(); existing = existing.parent().orElseThrow()) {
      missing.add(VersionName.of(existing.directory()).name());
    }
    Inode parent =
        new ImplicitDirectories(state, caller, nowNanos)
            .create(existing.directory(), missing.reversed());
    return walk.resolveSlot(
        new FileTarget(namespace, parent.id(), List.of(row.name())), ErrorCode.ALREADY_EXISTS);
  }

  private String notFoundMessage() {
    return "Trash entry " + number + " does not exist, or you may not restore it";
  }
}
