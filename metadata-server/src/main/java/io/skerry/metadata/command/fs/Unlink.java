package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.Optional;

/// Removes a non-directory entry. Outcome: inode ID, trash sequence number or 0.
///
/// @param expected if present, the entry must refer to this inode and version, and no other writer
///   may have it open
public record Unlink(
    long nowNanos, Caller caller, FileTarget target, Optional<ExpectedVersion> expected)
    implements NamespaceCommand {
  /// A specific version of a file.
  public record ExpectedVersion(InodeId inode, long version) {}

  public Unlink(long nowNanos, Caller caller, FileTarget target) {
    this(nowNanos, caller, target, Optional.empty());
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.FREES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    PathWalk walk = new PathWalk(state, caller);
    PathWalk.Slot slot = walk.resolveSlot(target, ErrorCode.INVALID_ARGUMENT);
    Dentry entry = slot.requireEntry();
    Inode child = walk.inode(entry);
    Permissions.requireRemovable(state, caller, slot.directory(), child);
    if (child.isDirectory()) {
      throw new RejectedException(ErrorCode.IS_A_DIRECTORY);
    }
    if (expected
        .filter(it -> !it.equals(new ExpectedVersion(child.id(), child.version())))
        .isPresent()) {
      throw new RejectedException(ErrorCode.VERSION_CONFLICT);
    }
    if (expected.isPresent() && state.leases().isShared(child.namespace(), child.id())) {
      throw new RejectedException(
          ErrorCode.VERSION_CONFLICT, "The file has been opened by another writer");
    }
    long number = new Trash(state, nowNanos).remove(caller, entry, child);
    return Outcome.done(child.id().value(), number);
  }
}
