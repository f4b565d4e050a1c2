package io.skerry.metadata.command.share;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.List;

/// Removes the shares of format level 1 from a namespace's row in the root group, unless they have
/// changed since their conversion.
public record RemoveConvertedShares(int namespace, List<Share> converted) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    return state
        .get(Namespace.key(namespace))
        .filter(it -> it.roles().shares().equals(converted))
        .map(it -> Namespaces.update(state, it.withRoles(it.roles().withShares(List.of()))))
        .orElseGet(Outcome::done);
  }
}
