package io.skerry.metadata.command.fs;

import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.inode.TreeDeleteCheck;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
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
    boolean forGood,
    Optional<TreeDeleteCheck> inspected)
    implements NamespaceCommand {
  /// Creates a command without a prior permission check.
  public DeleteTree(long nowNanos, Caller caller, FileTarget target, boolean forGood) {
    this(nowNanos, caller, target, forGood, Optional.empty());
  }

  /// Creates a command that uses the trash if it is enabled.
  public DeleteTree(long nowNanos, Caller caller, FileTarget target) {
    this(nowNanos, caller, target, /* skipTrash= */ false);
  }

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Top top = top(state);
    if (guarded(top.inode())) {
      TreeDeleteCheck known = TreeDeleteCheck.of(state, top.inode(), inspected);
      if (inspected.isPresent()) {
        known = known.with(justChanged(state, top.inode()));
      }
      if (!known.step(state, caller).finished(state)) {
        throw new RejectedException(ErrorCode.RETRY, "permissions in the tree are still being checked");
      }
    }
    Trash trash = new Trash(state, nowNanos);
    long number = 0;
    if (forGood) {
      trash.removeForGood(top.entry(), top.inode());
    } else {
      number = trash.remove(caller, top.entry(), top.inode());
    }
    return Outcome.done(top.inode().id().value(), number);
  }

  /// Runs one step of the permission check outside the commit loop. Returns empty if the command
  /// can be submitted as it is.
  public Optional<Prepared> prepare(StateReader state) {
    try {
      Inode top = top(state).inode();
      if (!guarded(top)) {
        return Optional.empty();
      }
      TreeDeleteCheck next = TreeDeleteCheck.of(state, top, inspected).step(state, caller);
      boolean finished = next.finished(state);
      return finished && inspected.isEmpty()
          ? Optional.empty()
          : Optional.of(new Prepared(next, finished));
    } catch (RejectedException e) {
      // let the command report it: this may be a retry of a successful delete (P8)
      return Optional.empty(); 
    }
  }

  /// The result of one {@link #prepare} step.
  public record Prepared(TreeDeleteCheck inspected, boolean finished) {}

  private record Top(Dentry entry, Inode inode) {}

  private Top top(StateReader state) throws RejectedException {
    PathWalk walk = new PathWalk(state, caller);
    PathWalk.Place place = walk.place(target, ErrorCode.INVALID_ARGUMENT);
    Dentry entry = place.entry().orElseThrow(() -> new RejectedException(ErrorCode.NOT_FOUND));
    Inode child = walk.inode(entry);
    Permissions.requireRemovable(state, caller, place.directory(), child);
    if (child.directory() && child.children() > 0) {
      Permissions.require(state, caller, child, Permissions.WRITE | Permissions.EXECUTE);
    }
    return new Top(entry, child);
  }

  private boolean guarded(Inode top) {
    return top.directory() && top.children() > 0 && !caller.superuser();
  }

  /// Returns the tree's directories that earlier, uncommitted commands have changed or moved.
  private List<TreeDeleteCheck.Stop> justChanged(Overlay state, Inode top)
      throws RejectedException {
    PathWalk walk = new PathWalk(state, caller);
    Set<RowKey<?>> named = state.uncommitted(Table.DENTRY);
    List<TreeDeleteCheck.Stop> stops = new ArrayList<>();
    for (RowKey<?> key : state.uncommitted(Table.INODE)) {
      if (state.get(key).orElse(null) instanceof Inode inode
          && inode.namespace() == top.namespace()
          && inode.children() > 0
          && walk.reachable(inode)
          && walk.isSameOrAbove(top, inode)) {
        Name name = new Name(inode.extras().name());
        boolean moved =
            named.contains(Dentry.key(top.namespace(), new InodeId(inode.parent()), name));
        stops.add(new TreeDeleteCheck.Stop(inode.id(), Optional.empty(), moved));
      }
    }
    return stops;
  }
}
