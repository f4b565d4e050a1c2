package io.skerry.metadata.command.cluster;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ShellCommand;
import java.util.List;

/// Revokes the unused join tokens of a registered metadata server. Its certificates can be
/// invalidated only by removing the server.
public record RevokePeerTokens(String name) implements ClientCommand.FreeingAdministration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    List<Token> unused =
        state.scanAll(Token.all()).stream()
            .filter(token -> token.role().isServer() && token.name().equals(name))
            .filter(token -> token.use().isEmpty())
            .toList();
    if (unused.isEmpty()) {
      throw notPermitted(
          ("%s is a metadata server, whose certificate cannot be revoked; run %s and"
                  + " join a new server")
              .formatted(name, ShellCommand.of("skerry node remove %s", name)));
    }
    unused.forEach(token -> state.delete(token.key()));
    return Outcome.done();
  }
}
