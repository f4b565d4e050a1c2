package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.inode.ExactAttributes;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.share.Saves;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.Optional;

/// Creates an entry together with its exact attributes. Outcome: that of `create`.
///
/// @param create a command that creates one entry and returns its inode ID first
/// @param replaced the path of the entry, if a non-directory there is to be replaced as by a rename
/// @param attributes empty for a hard link
public record CreateEntry(
    long nowNanos,
    Caller caller,
    NamespaceCommand create,
    Optional<FileTarget> replaced,
    Optional<ExactAttributes> attributes)
    implements ClientCommand {
  /// The entry is complete when it appears, so no session continues to write it.
  @Override
  public CommandProperties properties() {
    CommandProperties inner = create.properties();
    return new CommandProperties(inner.effect(), inner.space(), WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Optional<Inode> previous = Optional.empty();
    if (replaced.isPresent()) {
      PathWalk walk = new PathWalk(state, caller);
      PathWalk.Slot slot = walk.resolveSlot(replaced.get(), ErrorCode.INVALID_ARGUMENT);
      if (slot.entry().isPresent()) {
        Inode old = walk.inode(slot.requireEntry());
        if (old.isDirectory()) {
          throw new RejectedException(
              create instanceof MakeDirectory
                  ? ErrorCode.ALREADY_EXISTS
                  : ErrorCode.IS_A_DIRECTORY);
        }
        if (create instanceof MakeLink link
            && walk.resolve(link.existing()).id().equals(old.id())) {
          return Outcome.done(old.id().value());
        }
        Permissions.requireRemovable(state, caller, slot.directory(), old);
        new Trash(state, nowNanos).remove(caller, slot.requireEntry(), old);
        previous = Optional.of(old);
      }
    }
    Outcome outcome = create.execute(state);
    if (attributes.isPresent() && outcome instanceof Outcome.Done done) {
      Inode inode = state.requireAccessible(create.namespace(), new InodeId(done.ids().getFirst()));
      Inode created = attributes.get().apply(state, caller, inode, nowNanos);
      if (attributes.get().inherit() && !attributes.get().fromUmask() && previous.isEmpty()) {
        // As in an ordinary creation, the entry may be the draft of a save.
        state.put(
            created.withOwnership(created.ownership().withOrigin(inode.ownership().origin())));
      }
      previous
          .filter(_ -> attributes.get().sharing().isEmpty())
          .ifPresent(it ->
              new Saves(state, caller, nowNanos)
                  .afterUpload(inode.key(), it, new InodeId(it.parent())));
    }
    return outcome;
  }
}
