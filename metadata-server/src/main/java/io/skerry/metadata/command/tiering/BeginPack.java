package io.skerry.metadata.command.tiering;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;

/// Records a pack before a worker uploads it. Outcome: its ID, as a chunk ID.
public record BeginPack(long nowMillis, int namespace, int store) implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    int group = state.require(Namespace.key(namespace), ErrorCode.STALE).group();
    ChunkId id =
        ChunkId.of(state.clusterIdentity().incarnation(), group, state.next(Counter.Kind.CHUNK, 0));
    state.put(
        new Pack(id, store, namespace, Pack.State.UPLOADING, Pack.Content.NONE, nowMillis, 0));
    return new Outcome.Done(List.of(), List.of(id));
  }
}
