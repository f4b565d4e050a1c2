package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.inode.TreeDeleteCheck;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.PurgeRights;
import io.skerry.metadata.rules.version.VersionRecorder;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Deletes a tree by detaching its root. The tree is purged in the background, after any trash
/// retention. Outcome: inode ID, trash sequence number or 0.
///
/// @param skipTrash whether to delete permanently
/// @param priorCheck progress of the permission check, for a tree too large to check in one command
public record DeleteTree(
    long nowNanos,
    Caller caller,
    FileTarget target,
    boolean skipTrash,
    Optional<TreeDeleteCheck> priorCheck)
    implements NamespaceCommand {
  /// Creates a command without a prior permission check.
  public DeleteTree(long nowNanos, Caller caller, FileTarget target, boolean skipTrash) {
    this(nowNanos, caller, target, skipTrash, Optional.empty());
  }

  /// Creates a command that uses the trash if it is enabled.
  public DeleteTree(long nowNanos, Caller caller, FileTarget target) {
    this(nowNanos, caller, target, /* skipTrash= */ false);
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.FREES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    TreeRoot root = resolveRoot(state);
    if (skipTrash) {
      new PurgeRights(state, caller, target.namespace())
          .require(root.entry().parent(), root.inode());
    }
    if (needsCheck(root.inode())) {
      TreeDeleteCheck check = TreeDeleteCheck.of(state, root.inode(), priorCheck);
      if (priorCheck.isPresent()) {
        check = check.withPending(uncommittedDirectories(state, root.inode()));
      }
      if (!check.step(state, caller).isFinished(state)) {
        throw new RejectedException(
            ErrorCode.RETRY, "permissions in the tree are still being checked");
      }
    }
    Trash trash = new Trash(state, nowNanos);
    long number = 0;
    if (skipTrash) {
      new VersionRecorder(state, target.namespace(), nowNanos)
          .beforePermanentRemoval(caller, target, root.entry(), root.inode());
      trash.removePermanently(root.entry(), root.inode());
    } else {
      number = trash.remove(caller, root.entry(), root.inode());
    }
    return Outcome.done(root.inode().id().value(), number);
  }

  /// Runs one step of the permission check outside the commit loop. Returns empty if the command
  /// can be submitted as it is.
  public Optional<Prepared> prepare(StateReader state) {
    try {
      Inode root = resolveRoot(state).inode();
      if (!needsCheck(root)) {
        return Optional.empty();
      }
      TreeDeleteCheck next = TreeDeleteCheck.of(state, root, priorCheck).step(state, caller);
      boolean finished = next.isFinished(state);
      return finished && priorCheck.isEmpty()
          ? Optional.empty()
          : Optional.of(new Prepared(next, finished));
    } catch (RejectedException e) {
      // let the command report it: this may be a retry of a successful delete (P8)
      return Optional.empty();
    }
  }

  /// The result of one {@link #prepare} step.
  public record Prepared(TreeDeleteCheck priorCheck, boolean finished) {}

  private record TreeRoot(Dentry entry, Inode inode) {}

  private TreeRoot resolveRoot(StateReader state) throws RejectedException {
    PathWalk walk = new PathWalk(state, caller);
    PathWalk.Slot slot = walk.resolveSlot(target, ErrorCode.INVALID_ARGUMENT);
    Dentry entry = slot.requireEntry();
    Inode child = walk.inode(entry);
    Permissions.requireRemovable(state, caller, slot.directory(), child);
    if (child.isDirectory() && child.children() > 0) {
      Permissions.require(state, caller, child, Permissions.WRITE | Permissions.EXECUTE);
    }
    return new TreeRoot(entry, child);
  }

  private boolean needsCheck(Inode root) {
    return root.isDirectory() && root.children() > 0 && !caller.superuser();
  }

  /// Returns the tree's directories that earlier, uncommitted commands have changed or moved.
  private List<TreeDeleteCheck.DirectoryCursor> uncommittedDirectories(Overlay state, Inode root)
      throws RejectedException {
    PathWalk walk = new PathWalk(state, caller);
    Set<RowKey<?>> changedDentries = state.uncommitted(Table.DENTRY);
    List<TreeDeleteCheck.DirectoryCursor> cursors = new ArrayList<>();
    for (RowKey<?> key : state.uncommitted(Table.INODE)) {
      if (state.get(key).orElse(null) instanceof Inode inode
          && inode.namespace() == root.namespace()
          && inode.children() > 0
          && walk.isReachable(inode)
          && walk.isSameOrAncestor(root, inode)) {
        Name name = new Name(inode.extras().name());
        boolean moved =
            changedDentries.contains(
                Dentry.key(root.namespace(), new InodeId(inode.parent()), name));
        cursors.add(new TreeDeleteCheck.DirectoryCursor(inode.id(), Optional.empty(), moved));
      }
    }
    return cursors;
  }
}
