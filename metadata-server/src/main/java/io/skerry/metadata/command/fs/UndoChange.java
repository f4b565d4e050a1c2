package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;

/// Reverses one change feed event with the caller's permissions, provided that nothing has changed
/// the entry since (ADR 0071). Its own events name the reversed one. Outcome: the inode ID.
///
/// It fails with VERSION_CONFLICT or STALE if the entry has changed or moved, NOT_FOUND if no copy
/// of the earlier state is left, and FILE_TOO_LARGE if the change needs more than one command.
///
/// @param at the location of the event, pinned to nothing
/// @param from the previous location of a renamed entry
/// @param version the data version that a file must still have
/// @param trash the trash entry that now holds a removed inode
public record UndoChange(
    long nowNanos,
    Caller caller,
    long sequence,
    FeedBatch.Event event,
    FileTarget at,
    Optional<FileTarget> from,
    long version,
    long trash)
    implements ClientCommand.FileChange {

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Outcome outcome =
        switch (event.kind()) {
          case CREATED -> remove(state);
          case LINKED -> new Unlink(nowNanos, caller, pinned(state, at)).execute(state);
          case REMOVED -> restore(state);
          case MOVED -> moveBack(state, Rename.RenameMode.NO_REPLACE);
          case EXCHANGED -> moveBack(state, Rename.RenameMode.EXCHANGE);
          case CONTENT ->
              new RevertContent(nowNanos, caller, file(state), version, event.prior())
                  .execute(state);
          case ATTRIBUTES ->
              throw RejectedException.invalid("A change of attributes cannot be undone");
        };
    return outcome instanceof Outcome.Done ? Outcome.done(inode().value()) : outcome;
  }

  private InodeId inode() {
    return event.subject().inode();
  }

  /// Returns a present name of the file, because only its owner may use its inode ID.
  private FileTarget file(Overlay state) throws RejectedException {
    Inode file = linked(state).orElseThrow(UndoChange::moved);
    boolean unmoved =
        state
            .get(Dentry.key(at.namespace(), at.base(), at.names().getFirst()))
            .filter(it -> it.child().equals(inode()))
            .isPresent();
    VersionName name = VersionName.of(file);
    return unmoved
        ? at
        : pinned(state, new FileTarget(at.namespace(), name.directory(), List.of(name.name())));
  }

  private Optional<Inode> linked(Overlay state) {
    return state.get(Inode.key(at.namespace(), inode())).filter(it -> it.links() > 0);
  }

  /// Returns a location, after checking that the inode is still there.
  private FileTarget pinned(Overlay state, FileTarget location) throws RejectedException {
    if (slot(state, location).entry().filter(it -> it.child().equals(inode())).isEmpty()) {
      throw moved();
    }
    return location;
  }

  private PathWalk.Slot slot(Overlay state, FileTarget location) throws RejectedException {
    try {
      return new PathWalk(state, caller).resolveSlot(location, ErrorCode.INVALID_ARGUMENT);
    } catch (RejectedException e) {
      throw e.code() == ErrorCode.NOT_FOUND ? moved() : e;
    }
  }

  private static RejectedException moved() {
    return new RejectedException(ErrorCode.STALE);
  }

  /// A file is removed under its present name, because its later renames are undone with it.
  private Outcome remove(Overlay state) throws RejectedException {
    if (event.subject().type() != FileType.DIRECTORY) {
      var expected = new Unlink.ExpectedVersion(inode(), version);
      return new Unlink(nowNanos, caller, file(state), Optional.of(expected)).execute(state);
    } else if (!event.subject().hasChildren()) {
      return new RemoveDirectory(nowNanos, caller, pinned(state, at)).execute(state);
    }
    try {
      return new DeleteTree(nowNanos, caller, pinned(state, at)).execute(state);
    } catch (RejectedException e) {
      throw e.code() == ErrorCode.RETRY ? new RejectedException(ErrorCode.FILE_TOO_LARGE) : e;
    }
  }

  private Outcome restore(Overlay state) throws RejectedException {
    if (slot(state, at).entry().isPresent()) {
      throw new RejectedException(ErrorCode.ALREADY_EXISTS);
    } else if (linked(state).filter(it -> !it.isDirectory()).isPresent()) {
      return new MakeLink(nowNanos, caller, file(state), at).execute(state);
    } else if (state
        .get(TrashedInode.key(at.namespace(), trash))
        .filter(it -> it.inode().equals(inode()))
        .isEmpty()) {
      throw new RejectedException(ErrorCode.NOT_FOUND);
    }
    return new RestoreTrash(nowNanos, caller, at.namespace(), trash, Optional.of(at))
        .execute(state);
  }

  private Outcome moveBack(Overlay state, Rename.RenameMode mode) throws RejectedException {
    FileTarget origin = from.orElseThrow();
    if (slot(state, origin).entry().isEmpty() && mode == Rename.RenameMode.EXCHANGE) {
      throw moved();
    }
    return new Rename(nowNanos, caller, pinned(state, at), origin, mode).execute(state);
  }
}
