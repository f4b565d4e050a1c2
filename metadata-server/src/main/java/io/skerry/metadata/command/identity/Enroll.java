package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ShellCommand;
import java.util.Map;
import java.util.TreeMap;

/// Creates a join token that is already bound to the applicant's key. A server never receives a
/// name that another key has held: a name in use is refused, and that of a removed server becomes
/// `NAME-r1`, `NAME-r2` and so on.
///
/// @param token the token to create, under the requested name
@SuppressWarnings("ArrayRecordComponent") // passed through; commands are never compared
public record Enroll(Token token, byte[] applicant, long nowMillis) implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    String name = token.role().isServer() ? unusedName(state) : token.name();
    var _ =
        new CreateToken(
                Caller.SERVICE,
                token.hash(),
                token.role(),
                name,
                token.location(),
                token.expiresAtMillis(),
                token.macVersion())
            .execute(state);
    return new RedeemToken(token.hash(), applicant, nowMillis).execute(state);
  }

  private String unusedName(Overlay state) throws RejectedException {
    Map<String, Boolean> removed = new TreeMap<>();
    state.scanAll(Peer.all()).forEach(peer -> removed.put(peer.name(), !peer.isMember()));
    if (removed.isEmpty()) {
      throw RejectedException.notPermitted(
          "The cluster has not recorded its initial metadata servers yet");
    }
    state.scanAll(Node.all()).forEach(node -> removed.put(node.name(), node.isRemoved()));
    String name = token.name();
    for (int replacement = 1; removed.getOrDefault(name, false); replacement++) {
      name = token.name() + "-r" + replacement;
    }
    if (removed.containsKey(name)) {
      throw RejectedException.alreadyExists(
          ("%s is already a member of the cluster, but this server has none of its data;"
                  + " mount its volume or, if that is lost, run: %s")
              .formatted(name, ShellCommand.of("skerry node remove %s --lost", name)));
    }
    requireNoOtherApplicant(state, name);
    return name;
  }

  private void requireNoOtherApplicant(Overlay state, String name) throws RejectedException {
    for (Token other : state.scanAll(Token.all())) {
      if (other.role().isServer()
          && other.name().equals(name)
          && other.use().filter(use -> use.matchesKey(applicant)).isEmpty()) {
        throw RejectedException.alreadyExists(
            "Another server has a join token for %s; if it is lost, run: %s"
                .formatted(name, ShellCommand.of("skerry node revoke %s", name)));
      }
    }
  }
}
