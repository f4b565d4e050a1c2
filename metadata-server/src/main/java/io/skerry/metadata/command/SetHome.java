package io.skerry.metadata.command;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.stream.Collectors;

/// Says at which site the metadata of a namespace is led, if a server there can. Outcome: its id.
///
/// @param site empty for any
public record SetHome(Caller caller, String name, String site) implements Command {
  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Namespace namespace = Namespaces.named(state, name);
    List<Peer> voters =
        state.scan(Peer.all(), Integer.MAX_VALUE).stream()
            .filter(MetadataGroups.of(state, namespace)::votes)
            .toList();
    if (!site.isEmpty() && voters.stream().noneMatch(peer -> peer.place().site().equals(site))) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          "No metadata server that votes stands at site "
              + site
              + ", but at "
              + voters.stream().map(SetHome::where).distinct().collect(Collectors.joining(", ")));
    }
    return Namespaces.change(state, namespace.withHomeSite(site));
  }

  /// A founder says it with its first report.
  private static String where(Peer peer) {
    String site = peer.place().site();
    return site.isEmpty() ? "one that " + peer.name() + " has not told yet" : site;
  }
}
