package io.skerry.metadata.command.staging;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.OptionalLong;

/// Declares a staged file complete up to `size`, appending a hole if it is shorter. Outcome: as for
/// [ExtendStagedFile], without a source.
public record CheckpointStagedFile(long nowNanos, StagedTarget staged, long size)
    implements StagingCommand {
  @Override
  public int namespace() {
    return staged.destination().namespace();
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Inode file = staged.resolve(state);
    if (size < file.size()) {
      throw invalid("A staged file cannot shrink");
    }
    if (size > CommitFile.MAX_FILE_BYTES) {
      throw new RejectedException(ErrorCode.FILE_TOO_LARGE);
    }
    Inode extended = file.withContent(state.versionFloor(file), size, nowNanos, nowNanos);
    state.put(extended);
    state.put(state.get(staged.key()).orElseThrow().withCheckpoint(OptionalLong.empty()));
    return Outcome.done(file.id().value(), extended.version(), size, 0L);
  }
}
