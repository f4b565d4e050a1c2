package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.rules.chunk.ChunkReferences;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Gives an open file a new key before its last name is removed, so that its writers fail instead
/// of committing data that nobody can reach. Outcome: that of `removal`.
public record FencedRemoval(
    Caller caller, FileTarget target, WrappedKey wrappedKey, ClientCommand removal)
    implements ClientCommand {
  @Override
  public CommandProperties properties() {
    return removal.properties();
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Inode file = new PathWalk(state, caller).resolve(target);
    if (file.fileKey() != 0
        && file.links() == 1
        && state.leases().isLeased(file.namespace(), file.id())) {
      ChunkReferences.releaseFileKey(state, file.namespace(), file.fileKey());
      state.put(file.withFileKey(FileKeys.add(state, file.namespace(), wrappedKey)));
    }
    return removal.execute(state);
  }
}
