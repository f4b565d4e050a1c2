package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.share.Saves;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// Creates a regular file, either empty with a new key and allocated chunks, or with data that is
/// already uploaded. Outcome: inode ID, file key ID; allocated chunks.
public record CreateFile(
    long nowNanos, Caller caller, FileTarget target, Mode mode, InitialData initialData)
    implements NamespaceCommand {
  /// The initial data of the file.
  public sealed interface InitialData {}

  /// An empty file.
  ///
  /// @param wrappedKey a new file key, wrapped by the namespace key
  public record Empty(WrappedKey wrappedKey, AllocationRequest allocation) implements InitialData {}

  /// Chunks encrypted with a key that the session preallocated through `AllocateChunks`.
  ///
  /// @param mtimeNanos empty uses the current time
  /// @param keepOpen whether the writer continues and needs an open-file lease
  public record Content(
      long session, long fileKey, List<NewChunk> chunks, OptionalLong mtimeNanos, boolean keepOpen)
      implements InitialData {
    public Content {
      chunks = List.copyOf(chunks);
    }
  }

  @Override
  public CommandProperties properties() {
    WritingSession writer =
        initialData instanceof Content data
            ? WritingSession.of(data.session())
            : WritingSession.NONE;
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, writer);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    PathWalk.Slot slot =
        new PathWalk(state, caller).resolveSlotForCreate(target, ErrorCode.IS_A_DIRECTORY);
    return switch (initialData) {
      case Empty empty -> createEmpty(state, slot, empty);
      case Content content -> createWithContent(state, slot, content);
    };
  }

  private Outcome createEmpty(Overlay state, PathWalk.Slot slot, Empty empty)
      throws RejectedException {
    int namespace = target.namespace();
    long key = FileKeys.add(state, namespace, empty.wrappedKey());
    Inode file = create(state, slot, key);
    state.leases().recordCreate(namespace, file.id(), empty.allocation().session());
    List<ChunkId> chunks =
        new ChunkAllocation(state, caller).allocate(namespace, empty.allocation());
    return new Outcome.Done(List.of(file.id().value(), key), chunks);
  }

  private Outcome createWithContent(Overlay state, PathWalk.Slot slot, Content content)
      throws RejectedException {
    Inode file = create(state, slot, content.fileKey());
    Outcome outcome = commit(state, nowNanos, caller, file, content);
    if (content.keepOpen()) {
      state.leases().recordCreate(file.namespace(), file.id(), content.session());
    }
    return outcome;
  }

  /// Makes uploaded chunks the data of a file that already has their key.
  public static Outcome commit(
      Overlay state, long nowNanos, Caller caller, Inode file, Content content)
      throws RejectedException {
    int namespace = file.namespace();
    long session = content.session();
    long key = content.fileKey();
    ChunkAllocation.requireSession(state, caller, session);
    Allocation preallocated = Allocation.fileKey(session, namespace, key);
    if (state.get(preallocated.key()).isEmpty()) {
      throw new RejectedException(
          ErrorCode.NOT_ALLOCATED, "File key " + key + " is not allocated to this session");
    }
    state.delete(preallocated.key());
    new CommitFile(
            nowNanos,
            caller,
            session,
            namespace,
            file.id(),
            key,
            content.chunks(),
            file.size() == 0 ? CommitFile.WriteMode.OVERWRITE : CommitFile.WriteMode.REPLACE,
            new CommitFile.Attributes(
                OptionalInt.empty(), OptionalLong.empty(), content.mtimeNanos()),
            0)
        .execute(state);
    return Outcome.done(file.id().value(), key);
  }

  private Inode create(Overlay state, PathWalk.Slot slot, long key) throws RejectedException {
    Inode file =
        new Inodes(state, nowNanos)
            .create(caller, slot, new Inodes.Spec(FileType.REGULAR, mode, "", key, 0));
    return new Saves(state, caller, nowNanos)
        .afterCreate(file, new VersionName(slot.directory().id(), slot.name()));
  }
}
