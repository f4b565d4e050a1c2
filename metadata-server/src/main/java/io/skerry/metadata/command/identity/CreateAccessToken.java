package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.account.AccessToken;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.rules.cluster.MacSecrets;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Stores a new access token and deletes the user's expired ones. Only administrators may create
/// tokens for other users. Outcome: the token's MAC secret version.
public record CreateAccessToken(Caller caller, String user, AccessToken token)
    implements ClientCommand {
  /// Maximum number of valid tokens per user. A job that does not revoke its token leaves it valid
  /// for a week.
  static final int MAX_TOKENS = 4_000;

  private static final int HASH_LENGTH = 64;
  private static final int MAX_NOTE_LENGTH = 200;

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.ADMINISTRATION, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    AccessTokens.requireOwnerOrAdmin(caller, token.uid());
    boolean userExists =
        state.get(User.key(user)).filter(row -> row.uid() == token.uid()).isPresent();
    if (!userExists) {
      throw notFound("No such user: " + user);
    }
    if (token.hash().length() != HASH_LENGTH
        || token.note().length() > MAX_NOTE_LENGTH
        || !token.isValidAt(token.createdAtMillis())) {
      throw invalid(
          "An access token needs a positive TTL, and its note is limited to "
              + MAX_NOTE_LENGTH
              + " characters");
    }
    int valid = 0;
    for (AccessToken other : state.scan(AccessToken.of(token.uid(), ""), 2 * MAX_TOKENS)) {
      if (other.isValidAt(token.createdAtMillis())) {
        valid++;
      } else {
        state.delete(other.key());
      }
    }
    if (valid >= MAX_TOKENS) {
      throw new RejectedException(
          ErrorCode.QUOTA_EXCEEDED,
          user
              + " has "
              + valid
              + " access tokens, which is the limit; revoke some (see skerry token list) or use a"
              + " shorter TTL");
    }
    MacSecrets.requireNotRetired(state, token.macVersion());
    state.put(token);
    return Outcome.done((long) token.macVersion());
  }
}
