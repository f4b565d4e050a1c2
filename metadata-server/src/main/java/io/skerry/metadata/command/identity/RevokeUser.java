package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.AccessToken;
import io.skerry.metadata.model.Token;
import io.skerry.metadata.model.User;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Revokes all current certificates, join tokens and access tokens of a user. The account and its
/// files remain, and the user can rejoin with a new token. Outcome: the revocation time in
/// milliseconds.
public record RevokeUser(long nowMillis, Caller caller, String name) implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    User user =
        state
            .get(User.key(name))
            .orElseThrow(() -> new RejectedException(ErrorCode.NOT_FOUND, "No such user: " + name));
    if (caller.principal().endsWith("/" + name)) {
      throw new RejectedException(
          ErrorCode.NOT_PERMITTED,
          "You cannot revoke your own credentials; create a token for another administrator and run"
              + " the command as that user");
    }
    long revokedAtMillis = Math.max(nowMillis, user.revokedAtMillis());
    state.put(user.revokedAt(revokedAtMillis));
    for (Token token : state.scan(Token.all(), Integer.MAX_VALUE)) {
      if (!token.role().isServer() && token.name().equals(name)) {
        state.delete(token.key());
      }
    }
    for (AccessToken token : state.scan(AccessToken.of(user.uid(), ""), Integer.MAX_VALUE)) {
      state.delete(token.key());
    }
    return Outcome.done(revokedAtMillis);
  }
}
