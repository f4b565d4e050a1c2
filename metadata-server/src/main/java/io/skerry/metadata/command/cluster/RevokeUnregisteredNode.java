package io.skerry.metadata.command.cluster;

import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Revokes the join tokens of a server that has never registered. If one was redeemed, records the
/// server as removed so that its certificate is rejected (ADR 0006). Outcome: 1 in that case,
/// otherwise 0.
public record RevokeUnregisteredNode(String name) implements ClientCommand.FreeingAdministration {
  /// Returns the tokens that were issued for servers which have not registered.
  public static List<Token> unregisteredTokens(StateReader state, List<Token> tokens) {
    List<Token> servers = tokens.stream().filter(token -> token.role().isServer()).toList();
    if (servers.isEmpty()) {
      return servers;
    }
    Set<String> registered = new TreeSet<>();
    state.scanAll(Node.all()).forEach(node -> registered.add(node.name()));
    state.scanAll(Peer.all()).forEach(peer -> registered.add(peer.name()));
    return servers.stream().filter(token -> !registered.contains(token.name())).toList();
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    List<Token> tokens =
        unregisteredTokens(state, state.scanAll(Token.all())).stream()
            .filter(token -> token.name().equals(name))
            .toList();
    if (tokens.isEmpty()) {
      throw notFound(
          "No server or join token named \"%s\"; nothing was revoked; see skerry node list"
              .formatted(name));
    }
    tokens.forEach(token -> state.delete(token.key()));
    List<Token> used = tokens.stream().filter(token -> token.use().isPresent()).toList();
    if (used.isEmpty()) {
      return Outcome.done(0L);
    }
    // Either row type reserves the name for all roles, but only a Peer row also blocks Raft access.
    if (used.stream().anyMatch(token -> token.role() == Role.METADATA)) {
      RegisterPeer.requireSeeded(state.scan(Peer.all(), 1));
      state.put(new Peer(name, used.getFirst().location(), "", "", Peer.State.REMOVED));
    } else {
      Token token = used.getFirst();
      int id = (int) state.next(Counter.Kind.NODE, 0);
      Node node =
          new Node(id, name, token.role(), token.location(), "", false, new Node.Space(0, 0));
      state.put(node.withAdminState(Node.AdminState.REMOVED));
    }
    MapVersions.bump(state);
    return Outcome.done(1L);
  }
}
