package io.skerry.metadata.command.tiering;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.List;

/// Deletes the rows of retired packs whose objects have been deleted.
public record ForgetPacks(List<ChunkId> packs) implements Command {
  public ForgetPacks {
    packs = List.copyOf(packs);
  }

  /// Returns whether a pack's object may be deleted. Once true, this stays true.
  ///
  /// @param graceMillis how long the grants of readers stay valid
  public static boolean isDeletable(
      StateReader state, Pack pack, long nowMillis, long graceMillis) {
    return pack.state() == Pack.State.RETIRED
        && nowMillis - pack.sinceMillis() >= graceMillis
        && !StoredCopies.pins(state).retains(pack);
  }

  @Override
  public Outcome execute(Overlay state) {
    for (ChunkId id : packs) {
      state
          .get(Pack.key(id))
          .filter(pack -> pack.state() == Pack.State.RETIRED)
          .ifPresent(pack -> state.delete(pack.key()));
    }
    return Outcome.done();
  }
}
