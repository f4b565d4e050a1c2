package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.inode.ExtendedAttributes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;

/// Sets an extended attribute. Outcome: the inode ID.
@SuppressWarnings("ArrayRecordComponent") // passed through; commands are never compared
public record SetExtendedAttribute(
    long nowNanos,
    Caller caller,
    FileTarget target,
    String name,
    byte[] value,
    Precondition precondition)
    implements NamespaceCommand {
  /// The precondition on an existing value, like the flags of setxattr(2).
  public enum Precondition {
    ALWAYS,
    ABSENT,
    PRESENT
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ExtendedAttributes.requireValid(name, value);
    Inode inode = new PathWalk(state, caller).resolve(target);
    ExtendedAttributes.requireChangeable(state, caller, inode);
    ExtendedAttribute row = new ExtendedAttribute(inode.namespace(), inode.id(), name, value);
    Optional<ExtendedAttribute> before = state.get(row.key());
    if (precondition == Precondition.ABSENT && before.isPresent()) {
      throw new RejectedException(ErrorCode.ALREADY_EXISTS);
    }
    if (precondition == Precondition.PRESENT && before.isEmpty()) {
      throw new RejectedException(ErrorCode.NO_DATA);
    }
    state.put(ExtendedAttributes.put(state, inode, row).withCtime(nowNanos));
    return Outcome.done(inode.id().value());
  }
}
