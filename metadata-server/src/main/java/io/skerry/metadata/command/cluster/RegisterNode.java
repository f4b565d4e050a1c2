package io.skerry.metadata.command.cluster;

import static io.skerry.metadata.state.RejectedException.alreadyExists;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Optional;

/// Registers a storage node or worker. A node that registers again keeps its ID. Outcome: the node
/// ID.
public record RegisterNode(
    String name, Role role, Node.Location location, String address, Node.Space space)
    implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    AccountName.requireAccount(name);
    Optional<Node> existing =
        state.scanAll(Node.all()).stream().filter(node -> node.name().equals(name)).findFirst();
    if (existing.isPresent() && existing.get().role() != role) {
      throw alreadyExists(
          "Node " + name + " is already registered with role " + existing.get().role().label());
    }
    if (existing.isEmpty()) {
      requireNotPeerName(state, name);
      requireSiteOfToken(state);
    }
    if (existing.filter(Node::isRemoved).isPresent()) {
      throw new RejectedException(
          ErrorCode.NODE_REMOVED,
          "Node " + name + " was removed from the cluster; join under another name");
    }
    int id = existing.isPresent() ? existing.get().id() : (int) state.next(Counter.Kind.NODE, 0);
    Node.AdminState adminState = existing.map(Node::adminState).orElse(Node.AdminState.SERVING);
    long maintenanceUntil = existing.map(Node::maintenanceUntilMillis).orElse(0L);
    long revoked = existing.map(Node::revokedAtMillis).orElse(0L);
    Node node =
        new Node(
            id, name, role, location, address, true, space, adminState, maintenanceUntil, revoked);
    if (existing.filter(node::equals).isEmpty()) {
      state.put(node);
      MapVersions.bump(state);
    }
    return Outcome.done((long) id);
  }

  /// Site constraints rely on a storage node's site, so it must match the administrator's join
  /// token.
  private void requireSiteOfToken(Overlay state) throws RejectedException {
    List<String> sites =
        state.scanAll(Token.all()).stream()
            .filter(token -> token.role() == role && token.name().equals(name))
            .filter(token -> token.use().isPresent())
            .map(token -> token.location().site())
            .toList();
    if (role == Role.STORAGE && !sites.isEmpty() && !sites.contains(location.site())) {
      throw new RejectedException(
          ErrorCode.ROLE_REFUSED,
          ("The join token of %s was issued for site %s; configure that site, or join"
                  + " with a token for the intended site")
              .formatted(name, sites.getFirst()));
    }
  }

  /// Names must be unique across roles, because commands such as `node remove` take only a name.
  public static void requireNotPeerName(Overlay state, String name) throws RejectedException {
    if (state.get(Peer.key(name)).isPresent()) {
      throw alreadyExists(name + " is the name of a metadata server; choose another");
    }
  }
}
