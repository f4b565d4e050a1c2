package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.rollback.PartnerToken;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.MirrorAccount;
import java.util.List;
import java.util.Optional;

/// Permanently revokes a mirror identity or its unused token. A mirror identity may revoke itself
/// and, while it is pairing, a predecessor in its namespace.
///
/// @param linkDeleted whether the reason is the deletion of its link
public record RevokeMirrorIdentity(
    long nowMillis, Caller caller, MirrorAccount account, boolean linkDeleted)
    implements ClientCommand.FreeingAdministration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (!caller.principal().equals(account.principal()) && !isPairing(state)) {
      Permissions.requireSuperuser(caller);
    }
    if (linkDeleted && isPairing(state)) {
      return Outcome.done(); // the rollback of a refused pairing, which can be repeated
    }
    List<Token> tokens = EndMirrorPairing.tokens(state, account);
    Optional<User> identity = state.get(User.key(account.name()));
    if (tokens.isEmpty() && identity.isEmpty() && !linkDeleted) {
      throw notFound("No such mirror identity: " + account.principal());
    }
    tokens.forEach(token -> state.delete(token.key()));
    state.delete(PartnerToken.key(account.name()));
    identity
        .map(row -> linkDeleted ? row.withLinkDeleted() : row)
        .ifPresent(row -> state.put(row.revokedAt(Math.max(nowMillis, row.revokedAtMillis()))));
    return Outcome.done();
  }

  private boolean isPairing(Overlay state) {
    return MirrorAccount.parse(caller.principal()).stream()
        .filter(self -> self.namespace().equals(account.namespace()))
        .flatMap(self -> EndMirrorPairing.tokens(state, self).stream())
        .anyMatch(token -> token.authorizesPairing(nowMillis));
  }
}
