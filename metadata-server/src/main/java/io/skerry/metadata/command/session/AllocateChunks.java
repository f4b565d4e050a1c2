package io.skerry.metadata.command.session;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.List;

/// Allocates chunks to a session, and keys for files that it will create together with their data.
/// Outcome: file key IDs; allocated chunks.
///
/// @param wrappedKeys new file keys, wrapped by the namespace key
public record AllocateChunks(
    Caller caller, int namespace, AllocationRequest request, List<WrappedKey> wrappedKeys)
    implements ClientCommand {
  public AllocateChunks {
    wrappedKeys = List.copyOf(wrappedKeys);
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.ALLOCATION, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ChunkAllocation.requireSession(state, caller, request.session());
    Permissions.requireScopeExists(state, caller, namespace);
    List<ChunkId> chunks = new ChunkAllocation(state, caller).allocate(namespace, request);
    List<Long> keys = new ArrayList<>(wrappedKeys.size());
    for (WrappedKey wrapped : wrappedKeys) {
      long key = FileKeys.add(state, namespace, wrapped);
      state.put(Allocation.fileKey(request.session(), namespace, key));
      keys.add(key);
    }
    return new Outcome.Done(keys, chunks);
  }
}
