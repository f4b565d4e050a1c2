package io.skerry.metadata.command.object;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.object.ObjectPath;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.OptionalLong;

/// Creates a staged file for an object or part whose directories need not exist. Unlike
/// `StageFile`, it does not supersede other writers of the key. Outcome: that of `StageFile`.
public record StageObject(
    long nowNanos,
    Caller caller,
    ObjectTarget target,
    WrappedKey wrappedKey,
    AllocationRequest allocation)
    implements ClientCommand.FileChange {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    int namespace = target.namespace();
    long session = allocation.session();
    ChunkAllocation.requireSession(state, caller, session);
    ObjectPath path = ObjectPath.resolve(state, caller, target);
    path.requireWritable();
    Inode directory = path.stagingDirectory();
    Inode file =
        new Inodes(state, nowNanos)
            .createUnlinked(caller, directory, FileKeys.add(state, namespace, wrappedKey));
    var destination =
        new StagedInode.Destination(namespace, directory.id(), caller.uid(), path.name());
    state.put(
        new StagedInode(
            destination, file.id(), "", session, file.version(), false, OptionalLong.empty()));
    List<ChunkId> chunks = new ChunkAllocation(state, caller).allocate(namespace, allocation);
    state.leases().recordCreate(namespace, file.id(), session);
    return new Outcome.Done(
        List.of(file.id().value(), file.fileKey(), 0L, directory.id().value(), file.version()),
        chunks);
  }
}
