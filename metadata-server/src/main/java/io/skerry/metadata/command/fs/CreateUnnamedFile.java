package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.OptionalLong;

/// Creates an empty file without a name, as `O_TMPFILE` does. It is a staged file (ADR 0033) that
/// lasts while it is open, unless a [MakeLink] gives it a name. Outcome: that of [CreateFile].
///
/// @param target an entry, which need not exist, of the directory that determines the file's
///   permissions and quota
public record CreateUnnamedFile(
    long nowNanos, Caller caller, FileTarget target, Mode mode, CreateFile.Empty data)
    implements ClientCommand.FileChange {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    int namespace = target.namespace();
    long session = data.allocation().session();
    ChunkAllocation.requireSession(state, caller, session);
    PathWalk.Slot slot = new PathWalk(state, caller).resolveSlot(target, ErrorCode.IS_A_DIRECTORY);
    Inode directory = state.get(slot.directory().key()).orElseThrow();
    Permissions.require(state, caller, directory, Permissions.WRITE | Permissions.EXECUTE);
    long key = FileKeys.add(state, namespace, data.wrappedKey());
    Inodes inodes = new Inodes(state, nowNanos);
    Inode file =
        inodes.inherit(caller, directory, inodes.createUnlinked(caller, directory, key), mode);
    state.put(file);
    var destination = StagedInode.Destination.unnamed(namespace, directory.id());
    state.put(
        new StagedInode(
            destination, file.id(), "", session, file.version(), false, OptionalLong.empty()));
    state.leases().recordCreate(namespace, file.id(), session);
    List<ChunkId> chunks =
        new ChunkAllocation(state, caller).allocate(namespace, data.allocation());
    return new Outcome.Done(List.of(file.id().value(), key), chunks);
  }
}
