package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.account.AccessToken;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// Revokes an access token and all certificates issued for it.
///
/// @param id the token's ID
public record RevokeAccessToken(long nowMillis, Caller caller, int uid, String id)
    implements ClientCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.CLEANUP, SpaceUse.FREES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    AccessTokens.requireOwnerOrAdmin(caller, uid);
    List<AccessToken> found = state.scan(AccessToken.of(uid, id), 1);
    if (found.isEmpty()) {
      throw notFound("No such access token: " + id);
    }
    AccessTokens.revoke(state, found.get(0), nowMillis);
    return Outcome.done();
  }
}
