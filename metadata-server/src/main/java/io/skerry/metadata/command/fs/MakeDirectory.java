package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.TreeOwnership;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;

/// Creates an empty directory. Outcome: the inode ID.
public record MakeDirectory(long nowNanos, Caller caller, FileTarget target, Mode mode)
    implements NamespaceCommand {
  /// A home directory starts private, whatever mode the client requests.
  private static final int HOME_MODE = 0700;

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    PathWalk.Slot slot = new PathWalk(state, caller).resolveSlot(target, ErrorCode.ALREADY_EXISTS);
    Inodes inodes = new Inodes(state, nowNanos);
    boolean home =
        slot.entry().isEmpty()
            && TreeOwnership.isHome(state, caller, slot.directory(), slot.name());
    if (!home) {
      inodes.requireCreatable(caller, slot);
    }
    Inodes.Spec spec = Inodes.Spec.plain(FileType.DIRECTORY, home ? Mode.of(HOME_MODE) : mode);
    return Outcome.done(inodes.createUnchecked(caller, slot, spec).id().value());
  }
}
