package io.skerry.metadata.command.staging;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.inode.Dentries;
import io.skerry.metadata.rules.inode.ExactAttributes;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.inode.StagedFiles;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Offers;
import io.skerry.metadata.rules.share.Saves;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;

/// Atomically gives a staged file its attributes and its name. Outcome: inode ID.
///
/// @param replace whether to replace a non-directory, as a rename does
public record PublishStagedFile(
    long nowNanos,
    Caller caller,
    StagedTarget staged,
    FileTarget target,
    ExactAttributes attributes,
    boolean replace)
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
    PathWalk.Slot slot = new PathWalk(state, caller).resolveSlot(target, ErrorCode.IS_A_DIRECTORY);
    if (!slot.directory().id().equals(staged.destination().directory())) {
      throw new RejectedException(ErrorCode.STALE, "the directory was replaced during the upload");
    }
    if (!replace && slot.entry().isPresent()) {
      throw new RejectedException(ErrorCode.ALREADY_EXISTS);
    }
    if (FileKeys.isDestroyed(state, namespace(), file.fileKey())) {
      throw new RejectedException(ErrorCode.KEY_DESTROYED);
    }
    Optional<Inode> replaced = StagedFiles.requirePublishable(state, caller, slot);
    if (replaced.isPresent()) {
      new Trash(state, nowNanos).remove(caller, slot.requireEntry(), replaced.get());
    }
    // The directory may have come under another quota since the file was staged.
    long quota = state.get(slot.directory().key()).orElseThrow().extras().quota();
    Inode linked =
        new Offers(state, caller)
            .offered(
                file.withLinks(1).withCtime(nowNanos).withExtras(file.extras().withQuota(quota)),
                slot.directory().id());
    if (attributes.inherit()) {
      linked =
          new Inodes(state, nowNanos)
              .inherit(caller, slot.directory(), linked, attributes.requestedMode());
    }
    state.delete(staged.key());
    attributes.apply(state, caller, linked, nowNanos);
    new Dentries(state, nowNanos).add(slot.directory(), slot.name(), linked);
    replaced
        .filter(_ -> attributes.sharing().isEmpty())
        .ifPresent(it ->
            new Saves(state, caller, nowNanos).afterUpload(file.key(), it, slot.directory().id()));
    return Outcome.done(file.id().value());
  }
}
