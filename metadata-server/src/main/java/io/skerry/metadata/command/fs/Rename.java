package io.skerry.metadata.command.fs;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.inode.Dentries;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.share.MovedTree;
import io.skerry.metadata.rules.share.Saves;
import io.skerry.metadata.rules.version.VersionRecorder;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;

/// Renames an entry or exchanges two. Outcome: the moved inode's ID, the trash sequence number of
/// the replaced inode or 0.
public record Rename(
    long nowNanos, Caller caller, FileTarget source, FileTarget target, RenameMode mode)
    implements NamespaceCommand {
  /// How to treat an existing target, as in renameat2(2).
  public enum RenameMode {
    REPLACE,
    NO_REPLACE,
    EXCHANGE
  }

  /// The resolved source and target.
  private record Pair(PathWalk.Slot from, PathWalk.Slot to, Inode moved, Optional<Inode> other) {
    boolean sameDirectory() {
      return from.directory().id().equals(to.directory().id());
    }
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    source.requireSameNamespace(target);
    PathWalk walk = new PathWalk(state, caller);
    Pair pair = resolve(walk);
    requireNoCycle(walk, pair);
    Inode moved = pair.moved();
    if (pair.other().filter(other -> other.id().equals(moved.id())).isPresent()) {
      return Outcome.done(moved.id().value(), 0L);
    }
    requireAllowed(state, pair);
    MovedTree tree = new MovedTree(state, caller);
    Sharing.Offer offer = tree.move(moved, pair.from().directory().id(), pair.to().directory());
    VersionRecorder versions = new VersionRecorder(state, source.namespace(), nowNanos);
    VersionName from = VersionName.of(pair.from().requireEntry());
    VersionName to = new VersionName(pair.to().directory().id(), pair.to().name());
    long replaced = 0;
    if (mode == RenameMode.EXCHANGE) {
      Inode other = pair.other().orElseThrow();
      Sharing.Offer back = tree.move(other, pair.to().directory().id(), pair.from().directory());
      exchange(state, pair);
      tree.offer(other.key(), back);
      tree.recordMover(other.key());
      versions.keep(moved, from);
      versions.keep(other, to);
    } else {
      replaced = move(state, pair);
      versions.afterRename(caller, moved, from, to);
    }
    tree.offer(moved.key(), offer);
    tree.recordMover(moved.key());
    new Saves(state, caller, nowNanos).afterRename(moved.key(), from, to, pair.other());
    return Outcome.done(moved.id().value(), replaced);
  }

  private Pair resolve(PathWalk walk) throws RejectedException {
    PathWalk.Slot from = walk.resolveSlot(source, ErrorCode.INVALID_ARGUMENT);
    PathWalk.Slot to =
        target.isSiblingOf(source) && !target.isPinned()
            ? walk.resolveSlot(from.directory(), target.names().getLast())
            : walk.resolveSlot(target, ErrorCode.INVALID_ARGUMENT);
    Dentry entry = from.requireEntry();
    if (mode == RenameMode.NO_REPLACE && to.entry().isPresent()) {
      throw new RejectedException(ErrorCode.ALREADY_EXISTS);
    }
    if (mode == RenameMode.EXCHANGE && to.entry().isEmpty()) {
      throw new RejectedException(ErrorCode.NOT_FOUND);
    }
    return new Pair(from, to, walk.inode(entry), to.entry().map(walk::inode));
  }

  private void requireNoCycle(PathWalk walk, Pair pair) throws RejectedException {
    Inode moved = pair.moved();
    if (moved.isDirectory() && walk.isSameOrAncestor(moved, pair.to().directory())) {
      throw invalid("A directory cannot be moved into itself");
    }
    Optional<Inode> other = pair.other().filter(Inode::isDirectory);
    if (other.isPresent() && walk.isSameOrAncestor(other.get(), pair.from().directory())) {
      throw mode == RenameMode.EXCHANGE
          ? invalid("A directory cannot be moved into itself")
          : new RejectedException(ErrorCode.DIRECTORY_NOT_EMPTY);
    }
  }

  private void requireAllowed(Overlay state, Pair pair) throws RejectedException {
    Inode moved = pair.moved();
    Permissions.requireRemovable(state, caller, pair.from().directory(), moved);
    if (pair.other().isPresent()) {
      Inode other = pair.other().get();
      Permissions.requireRemovable(state, caller, pair.to().directory(), other);
      if (mode != RenameMode.EXCHANGE) {
        requireReplaceable(moved, other);
      }
    } else {
      Permissions.require(
          state, caller, pair.to().directory(), Permissions.WRITE | Permissions.EXECUTE);
    }
    if (!pair.sameDirectory()) {
      requireMovable(state, moved);
      if (mode == RenameMode.EXCHANGE) {
        requireMovable(state, pair.other().orElseThrow());
      }
    }
    if (mode != RenameMode.EXCHANGE && pair.other().filter(o -> o.children() > 0).isPresent()) {
      throw new RejectedException(ErrorCode.DIRECTORY_NOT_EMPTY);
    }
  }

  /// Moving a directory to another parent changes its "..", which requires write permission.
  private void requireMovable(Overlay state, Inode inode) throws RejectedException {
    if (inode.isDirectory()) {
      Permissions.require(state, caller, inode, Permissions.WRITE);
    }
  }

  private static void requireReplaceable(Inode moved, Inode replaced) throws RejectedException {
    if (moved.isDirectory()) {
      FileTypeChecks.requireDirectory(replaced);
    } else if (replaced.isDirectory()) {
      throw new RejectedException(ErrorCode.IS_A_DIRECTORY);
    }
  }

  private long move(Overlay state, Pair pair) {
    long replaced = 0;
    if (pair.other().isPresent()) {
      Dentry entry = pair.to().entry().orElseThrow();
      replaced = new Trash(state, nowNanos).remove(caller, entry, pair.other().get());
    }
    new Dentries(state, nowNanos).remove(pair.from().entry().orElseThrow(), pair.moved());
    attach(state, pair.moved(), pair.to());
    return replaced;
  }

  private void exchange(Overlay state, Pair pair) {
    Dentries entries = new Dentries(state, nowNanos);
    Inode other = pair.other().orElseThrow();
    entries.remove(pair.from().entry().orElseThrow(), pair.moved());
    entries.remove(pair.to().entry().orElseThrow(), other);
    attach(state, pair.moved(), pair.to());
    attach(state, other, pair.from());
  }

  private void attach(Overlay state, Inode inode, PathWalk.Slot slot) {
    new Dentries(state, nowNanos).add(slot.directory(), slot.name(), inode);
    // Reread the inode, because the entry changes above may have modified it.
    Inode current = state.get(inode.key()).map(Inode.class::cast).orElseThrow().withCtime(nowNanos);
    boolean parentChanged = current.parent() != slot.directory().id().value();
    if (current.isDirectory() && parentChanged) {
      current = Trash.withWatermark(state, current).withParent(slot.directory().id());
    }
    state.put(current);
  }
}
