package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.MirrorAccount;
import java.util.List;

/// Deletes the token of a mirror identity, and with it the authority to create or take over a link.
public record EndMirrorPairing(MirrorAccount account)
    implements ClientCommand.FreeingAdministration {
  @Override
  public Outcome execute(Overlay state) {
    tokens(state, account).forEach(token -> state.delete(token.key()));
    return Outcome.done();
  }

  static List<Token> tokens(Overlay state, MirrorAccount account) {
    return state.scanAll(Token.all()).stream()
        .filter(token -> token.name().equals(account.name()))
        .toList();
  }
}
