package io.skerry.metadata.command.staging;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.inode.StagedFiles;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.NamespaceRole;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Creates or resumes a staged file and supersedes the caller's other attempts at the same name.
/// Outcome: inode ID, file key ID, 0 (no close is required), directory ID, version; allocated
/// chunks.
///
/// @param wrappedKey a new file key, used unless a file is resumed
public record StageFile(
    long nowNanos,
    Caller caller,
    FileTarget target,
    String tag,
    boolean resume,
    WrappedKey wrappedKey,
    AllocationRequest allocation)
    implements StagingCommand {
  private static final int MAX_TAG_BYTES = 1_024;

  @Override
  public int namespace() {
    return target.namespace();
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (tag.getBytes(StandardCharsets.UTF_8).length > MAX_TAG_BYTES) {
      throw invalid("The tag is longer than " + MAX_TAG_BYTES + " bytes");
    }
    long session = allocation.session();
    ChunkAllocation.requireSession(state, caller, session);
    PathWalk.Slot slot = new PathWalk(state, caller).resolveSlotToWrite(target);
    boolean writable =
        slot.entry()
            .flatMap(entry -> state.get(entry.childKey()))
            .filter(it -> it.type() == FileType.REGULAR)
            .filter(it -> Permissions.isAllowed(state, caller, it, Permissions.WRITE))
            .isPresent();
    if (!writable) {
      new PathWalk(state, caller).requireRole(slot.directory(), NamespaceRole.WRITER);
      StagedFiles.requirePublishable(state, caller, slot);
    }
    Inode directory = state.get(slot.directory().key()).orElseThrow();
    var destination =
        new StagedInode.Destination(namespace(), directory.id(), caller.uid(), slot.name());
    Optional<Inode> resumed = takeOver(state, destination);
    Inode file =
        resumed.isPresent()
            ? resumed.get()
            : new Inodes(state, nowNanos)
                .createUnlinked(caller, directory, FileKeys.add(state, namespace(), wrappedKey));
    state.put(
        new StagedInode(
            destination, file.id(), tag, session, file.version(), false, OptionalLong.empty()));
    List<ChunkId> chunks = new ChunkAllocation(state, caller).allocate(namespace(), allocation);
    // This also drops the lease of a fenced writer.
    state.leases().recordCreate(namespace(), file.id(), session);
    return new Outcome.Done(
        List.of(file.id().value(), file.fileKey(), 0L, directory.id().value(), file.version()),
        chunks);
  }

  /// Returns the newest resumable attempt, with a new version that fences its earlier writer.
  private Optional<Inode> takeOver(Overlay state, StagedInode.Destination destination)
      throws RejectedException {
    Optional<Inode> resumed = Optional.empty();
    for (StagedInode row : state.scan(destination.attempts(), StagedFiles.MAX_SCANNED).reversed()) {
      Inode file = state.get(row.inodeKey()).orElseThrow();
      long length = row.checkpoint().orElse(file.size());
      boolean matches = resume && !tag.isEmpty() && tag.equals(row.tag());
      if (matches
          && resumed.isEmpty()
          && !FileKeys.isDestroyed(state, namespace(), file.fileKey())
          && state.scan(Extent.from(namespace(), file.id(), length), FileContent.MAX_EXTENTS).size()
              < FileContent.MAX_EXTENTS) {
        new FileContent(state, file, nowNanos).removeRange(length, Long.MAX_VALUE);
        resumed =
            Optional.of(file.withContent(state.versionFloor(file), length, nowNanos, nowNanos));
        state.put(resumed.get());
      } else if (StagedFiles.isAbandoned(state, row)
          && state.size() < StagedFiles.MAX_CHANGED_ROWS) {
        StagedFiles.discard(state, row, nowNanos);
      } else if (!row.superseded()) {
        state.put(row.asSuperseded());
      }
    }
    return resumed;
  }
}
