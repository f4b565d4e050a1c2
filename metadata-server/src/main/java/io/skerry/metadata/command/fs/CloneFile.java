package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.share.Restrictions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;

/// Creates a copy-on-write clone of a file. New writes to the clone use its own key. Outcome: inode
/// ID, version, file key ID.
///
/// @param wrappedKey a new file key, wrapped by the namespace key
public record CloneFile(
    long nowNanos,
    Caller caller,
    FileTarget source,
    FileTarget target,
    Mode mode,
    WrappedKey wrappedKey)
    implements NamespaceCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    source.requireSameNamespace(target);
    PathWalk walk = new PathWalk(state, caller);
    Inode original = FileTypeChecks.requireRegular(walk.resolveToRead(source));
    Permissions.require(state, caller, original, Permissions.READ);
    PathWalk.Slot slot = walk.resolveSlot(target, ErrorCode.ALREADY_EXISTS);
    int namespace = target.namespace();
    long key = FileKeys.add(state, namespace, wrappedKey);
    Inodes.Spec spec = new Inodes.Spec(FileType.REGULAR, mode, "", key, 0);
    Inode created = new Inodes(state, nowNanos).create(caller, slot, spec);
    var _ = new FileContent(state, original, nowNanos).cloneInto(created);
    Inode clone =
        Restrictions.ofCopy(state, original, created)
            .applyTo(state, caller, created)
            .withContent(state.versionFloor(created), original.size(), nowNanos, nowNanos);
    state.put(clone);
    return Outcome.done(clone.id().value(), clone.version(), key);
  }
}
