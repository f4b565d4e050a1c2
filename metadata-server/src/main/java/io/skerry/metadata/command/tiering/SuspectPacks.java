package io.skerry.metadata.command.tiering;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ChunkId;
import java.util.List;

/// Has workers check and repair packs that were reported as missing or corrupt. Until then, no
/// replica is deleted in reliance on them. Unknown packs are ignored.
public record SuspectPacks(long nowMillis, List<ChunkId> packs) implements Command {
  public SuspectPacks {
    packs = List.copyOf(packs);
  }

  @Override
  public Outcome execute(Overlay state) {
    for (ChunkId id : packs) {
      state
          .get(Pack.key(id))
          .filter(pack -> pack.state() == Pack.State.STORED)
          .ifPresent(pack -> state.put(pack.withState(Pack.State.SUSPECT, nowMillis)));
    }
    return Outcome.done();
  }
}
