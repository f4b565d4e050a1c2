package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.AccessToken;
import io.skerry.metadata.model.User;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Registers an access token by the SHA-256 of its secret: one's own, or as an administrator
/// anybody's. Clears away those of the user that have ended.
public record CreateAccessToken(Caller caller, String user, AccessToken token) implements Command {
  /// Of a user at one time. A job that does not give its token back holds it for a week.
  static final int MAX_TOKENS = 4_000;

  private static final int HASH_LENGTH = 64;
  private static final int MAX_NOTE_LENGTH = 200;

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    AccessTokens.requireOwn(caller, token.uid());
    boolean known = state.get(User.key(user)).filter(row -> row.uid() == token.uid()).isPresent();
    if (!known) {
      throw new RejectedException(ErrorCode.NOT_FOUND, "No user " + user);
    }
    if (token.hash().length() != HASH_LENGTH
        || token.note().length() > MAX_NOTE_LENGTH
        || !token.alive(token.createdAtMillis())) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          "An access token has a life and a note of at most " + MAX_NOTE_LENGTH + " characters");
    }
    int alive = 0;
    for (AccessToken other : state.scan(AccessToken.of(token.uid(), ""), 2 * MAX_TOKENS)) {
      if (other.alive(token.createdAtMillis())) {
        alive++;
      } else {
        state.delete(other.key());
      }
    }
    if (alive >= MAX_TOKENS) {
      throw new RejectedException(
          ErrorCode.QUOTA_EXCEEDED,
          user
              + " has "
              + alive
              + " access tokens; revoke some (skerry token list) or make them for a shorter time");
    }
    state.put(token);
    return Outcome.done();
  }
}
