package io.skerry.metadata.command.fs;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.WrappedKey;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.extent.FileContent;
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
/// @param wrappedKey a new key, used if the file's key is missing, destroyed or exposed
public record OpenForWrite(
    long nowNanos,
    Caller caller,
    FileTarget target,
    WrappedKey wrappedKey,
    AllocationRequest demand)
    implements NamespaceCommand {
  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Inode file = FileTypeChecks.requireRegular(new PathWalk(state, caller).resolve(target));
    new WritePermission(caller, target, demand.session()).require(state, file);
    ChunkAllocation allocation = new ChunkAllocation(state, caller);
    boolean counted = !Permissions.ownerOrSuperuser(caller, file);
    if (counted) {
      allocation.hold(demand.session(), file);
    }
    long key = file.fileKey();
    boolean held = state.holds().held(file.namespace(), file.id());
    if (key != 0 && FileKeys.spent(state, file, held)) {
      FileContent.forgetFile(state, file.namespace(), key);
      key = 0;
    }
    if (key == 0) {
      key = state.next(Counter.Kind.FILE_KEY, file.namespace());
      FileKeys.add(state, file.namespace(), key, wrappedKey);
      state.put(file.withFileKey(key));
    }
    state.whenMerged(() -> state.holds().opened(file.namespace(), file.id(), demand.session()));
    List<ChunkId> chunks = allocation.allocate(file.namespace(), demand);
    return new Outcome.Done(List.of(file.id().value(), key, counted ? 1L : 0L), chunks);
  }
}
