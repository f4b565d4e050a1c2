package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.FileType;
import java.util.Optional;

/// Renames an entry and leaves a whiteout, the character device 0:0, under its old name. Overlayfs
/// uses it to hide an entry of a lower layer. Outcome: that of the rename.
public record RenameWithWhiteout(Rename rename) implements ClientCommand {
  @Override
  public CommandProperties properties() {
    return rename.properties();
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Outcome outcome = rename.execute(state);
    FileTarget vacated =
        rename.source().expecting(Optional.empty(), rename.source().expectedDirectory());
    new MakeNode(
            rename.nowNanos(), rename.caller(), vacated, FileType.CHARACTER_DEVICE, Mode.of(0), 0)
        .execute(state);
    return outcome;
  }
}
