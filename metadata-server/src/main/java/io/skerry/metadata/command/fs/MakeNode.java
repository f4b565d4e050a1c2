package io.skerry.metadata.command.fs;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;

/// Creates a FIFO, socket or device file. Outcome: the inode ID.
///
/// @param device the device number, `major << 32 | minor`
public record MakeNode(
    long nowNanos, Caller caller, FileTarget target, FileType type, Mode mode, long device)
    implements NamespaceCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    boolean isDevice = type == FileType.CHARACTER_DEVICE || type == FileType.BLOCK_DEVICE;
    if (!isDevice && type != FileType.FIFO && type != FileType.SOCKET) {
      throw invalid(type + " is not a special file type");
    }
    PathWalk.Slot slot = new PathWalk(state, caller).resolveSlot(target, ErrorCode.ALREADY_EXISTS);
    Inodes inodes = new Inodes(state, nowNanos);
    inodes.requireCreatable(caller, slot);
    if (needsSuperuser(type, device) && !caller.superuser()) {
      throw notPermitted("Only an administrator may create device files");
    }
    Inodes.Spec spec = new Inodes.Spec(type, mode, "", 0, isDevice ? device : 0);
    return Outcome.done(inodes.create(caller, slot, spec).id().value());
  }

  /// As on Linux, any user may create a whiteout, the character device 0:0, which opens nothing.
  static boolean needsSuperuser(FileType type, long device) {
    return type == FileType.BLOCK_DEVICE || (type == FileType.CHARACTER_DEVICE && device != 0);
  }
}
