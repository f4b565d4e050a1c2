package io.skerry.metadata.command.access;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.mirror.AccessExchange;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.function.UnaryOperator;

/// Changes the record of a link's access documents, unless the namespace has been deleted.
public record RecordExchange(int namespace, String link, UnaryOperator<AccessExchange> change)
    implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    var _ = state.require(Namespace.key(namespace), ErrorCode.STALE);
    state.put(
        change.apply(
            AccessExchange.orEmpty(
                state.get(AccessExchange.key(namespace, link)), namespace, link)));
    return Outcome.done();
  }
}
