package io.skerry.metadata.command.tiering;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ChunkId;

/// Retires a pack whose upload failed or whose worker was lost, unless it has been committed.
public record AbandonPack(long nowMillis, ChunkId pack) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    state
        .get(Pack.key(pack))
        .filter(row -> row.state() == Pack.State.UPLOADING)
        .ifPresent(row -> state.put(row.withState(Pack.State.RETIRED, nowMillis)));
    return Outcome.done();
  }
}
