package io.skerry.metadata.command.fs;

import static io.skerry.metadata.state.RejectedException.invalid;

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
import java.nio.charset.StandardCharsets;

/// Creates a symbolic link. Outcome: the inode ID.
public record MakeSymbolicLink(long nowNanos, Caller caller, FileTarget target, String linkTarget)
    implements NamespaceCommand {
  /// The same limit as for any path.
  public static final int MAX_TARGET_BYTES = 4_096;

  private static final Mode MODE = Mode.of(0777);

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    int length = linkTarget.getBytes(StandardCharsets.UTF_8).length;
    if (length == 0 || linkTarget.indexOf('\0') >= 0) {
      throw invalid("The link target is not a valid path");
    }
    if (length > MAX_TARGET_BYTES) {
      throw new RejectedException(ErrorCode.NAME_TOO_LONG, "The link target is too long");
    }
    PathWalk.Slot slot = new PathWalk(state, caller).resolveSlot(target, ErrorCode.ALREADY_EXISTS);
    Inodes.Spec spec = new Inodes.Spec(FileType.SYMBOLIC_LINK, MODE, linkTarget, 0, 0);
    return Outcome.done(new Inodes(state, nowNanos).create(caller, slot, spec).id().value());
  }
}
