package io.skerry.metadata.command.object;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes.DirectoryKind;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Makes an implicit directory an ordinary one, so that it outlasts its entries.
public record KeepDirectory(Caller caller, FileTarget target) implements ClientCommand.FileChange {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Inode directory = new PathWalk(state, caller).resolve(target);
    if (directory.object().kind() == DirectoryKind.IMPLICIT) {
      Permissions.require(state, caller, directory, Permissions.WRITE);
      state.put(directory.withObject(directory.object().withKind(DirectoryKind.ORDINARY)));
    }
    return Outcome.done();
  }
}
