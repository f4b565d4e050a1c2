package io.skerry.metadata.command.fs;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.function.Supplier;

/// Atomically creates a copy-on-write clone of a directory tree, owned by the caller. Outcome: the
/// new directory's inode ID, the first new file key ID, and the numbers of files, directories,
/// other inodes and bytes.
///
/// @param umask the umask of the calling process
/// @param exact whether to preserve timestamps and reject a tree whose clone would lose anything
/// @param keys supplies a new wrapped key for each file
public record CloneTree(
    long nowNanos,
    Caller caller,
    FileTarget source,
    FileTarget target,
    int umask,
    boolean exact,
    Supplier<WrappedKey> keys)
    implements NamespaceCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    source.requireSameNamespace(target);
    PathWalk walk = new PathWalk(state, caller);
    Inode original = walk.lookUp(source);
    FileTypeChecks.requireDirectory(original);
    PathWalk.Slot slot = walk.resolveSlot(target, ErrorCode.ALREADY_EXISTS);
    if (walk.isSameOrAncestor(original, slot.directory())) {
      throw invalid("A directory cannot be cloned into itself");
    }
    new Inodes(state, nowNanos).requireCreatable(caller, slot);
    return new TreeCopy(state, this).copy(original, slot);
  }
}
