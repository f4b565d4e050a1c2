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

/// Removes an extended attribute. Outcome: the inode ID.
public record RemoveExtendedAttribute(long nowNanos, Caller caller, FileTarget target, String name)
    implements NamespaceCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.FREES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ExtendedAttributes.requireName(name);
    Inode inode = new PathWalk(state, caller).resolve(target);
    ExtendedAttributes.requireChangeable(state, caller, inode);
    ExtendedAttribute row =
        state.require(
            ExtendedAttribute.key(inode.namespace(), inode.id(), name), ErrorCode.NO_DATA);
    long bytes = inode.extras().attributeBytes() - ExtendedAttributes.bytes(row);
    state.delete(row.key());
    state.put(inode.withExtras(inode.extras().withAttributeBytes(bytes)).withCtime(nowNanos));
    return Outcome.done(inode.id().value());
  }
}
