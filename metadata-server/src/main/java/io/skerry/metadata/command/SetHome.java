package io.skerry.metadata.command;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.List;

/// Says at which site the metadata of a namespace is led, if a server there can. Outcome: its id.
///
/// @param site empty for any
public record SetHome(Caller caller, String name, String site) implements Command {
  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Namespace namespace = Namespaces.named(state, name);
    List<String> sites =
        state.scan(Peer.all(), Integer.MAX_VALUE).stream()
            .filter(MetadataGroups.of(state, namespace)::votes)
            .map(peer -> peer.place().site())
            .distinct()
            .toList();
    if (!site.isEmpty() && !sites.contains(site)) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          "No metadata server that votes stands at site "
              + site
              + ", but at "
              + String.join(", ", sites));
    }
    return Namespaces.change(state, namespace.withHomeSite(site));
  }
}
