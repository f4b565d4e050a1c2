package io.skerry.metadata.command.deletion;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.List;

/// Copies records of deleted namespaces from the root group to a data group. If the data group was
/// restored to an older state than the root group, this repeats the deletion. Idempotent.
public record ImportDeletedNamespaces(long nowNanos, List<DeletedNamespace> deleted)
    implements Command {
  @Override
  public Outcome execute(Overlay state) {
    for (DeletedNamespace row : deleted) {
      if (!Namespaces.isDeleted(state, row.id())) {
        state.put(row);
        state.mirrors(row.id()).forEach(link -> state.delete(link.key()));
        state
            .get(Namespace.key(row.id()))
            .ifPresent(it -> DeleteNamespace.detach(state, it, nowNanos));
      }
    }
    return Outcome.done();
  }
}
