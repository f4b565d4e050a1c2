package io.skerry.metadata.command.erasure;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErasureScheme;
import java.util.List;

/// Allocates the IDs for one chunk's shards, each on a different node. Outcome: consecutive chunk
/// IDs.
public record AllocateStripe(
    Caller caller, int namespace, ErasureScheme scheme, AllocationRequest request)
    implements ClientCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.ALLOCATION, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    return new Outcome.Done(
        List.of(), new ChunkAllocation(state, caller).allocateStripe(namespace, scheme, request));
  }
}
