package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LastWrite;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.chunk.ChunkReferences;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.path.WritePermission;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import java.util.List;

/// Opens an existing regular file for writing. Outcome: inode ID, file key ID, 1 if a {@link
/// CloseForWrite} must follow or 0 if not; allocated chunks.
///
/// @param wrappedKey a new key, used if the file's key is missing, destroyed, exposed or old
public record OpenForWrite(
    long nowNanos,
    Caller caller,
    FileTarget target,
    WrappedKey wrappedKey,
    AllocationRequest request)
    implements NamespaceCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Inode file = FileTypeChecks.requireRegular(new PathWalk(state, caller).resolve(target));
    new WritePermission(caller, target, request.session()).require(state, file);
    ChunkAllocation allocation = new ChunkAllocation(state, caller);
    boolean needsHandle = !Permissions.isOwnerOrSuperuser(caller, file);
    if (needsHandle) {
      allocation.addWriteHandle(request.session(), file);
    }
    long key = file.fileKey();
    boolean leased = state.leases().isLeased(file.namespace(), file.id());
    if (key != 0 && FileKeys.needsNewKey(state, file, leased)) {
      ChunkReferences.releaseFileKey(state, file.namespace(), key);
      key = 0;
    }
    if (key == 0) {
      key = FileKeys.add(state, file.namespace(), wrappedKey);
      state.put(file.withFileKey(key));
    } else if (FileKeys.isOld(state, file.namespace(), key)) {
      key = FileKeys.replace(state, file, wrappedKey);
    }
    endSave(state, state.get(file.key()).orElseThrow());
    state.whenMerged(
        () -> state.leases().recordOpen(file.namespace(), file.id(), request.session()));
    List<ChunkId> chunks = allocation.allocate(file.namespace(), request);
    return new Outcome.Done(List.of(file.id().value(), key, needsHandle ? 1L : 0L), chunks);
  }

  /// Makes the next write keep the current content as a file version.
  private static void endSave(Overlay state, Inode file) {
    LastWrite last = file.extras().lastWrite();
    if (last.session() != 0) {
      LastWrite ended = new LastWrite(last.uid(), last.nanos(), 0);
      state.put(file.withExtras(file.extras().withLastWrite(ended)));
    }
  }
}
