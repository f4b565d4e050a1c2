package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.AccessToken;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.List;

/// Takes an access token back, and with it every certificate that it was exchanged for.
///
/// @param id of the token
public record RevokeAccessToken(long nowMillis, Caller caller, int uid, String id)
    implements Command {
  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    AccessTokens.requireOwn(caller, uid);
    List<AccessToken> found = state.scan(AccessToken.of(uid, id), 1);
    if (found.isEmpty()) {
      throw new RejectedException(ErrorCode.NOT_FOUND, "No access token " + id);
    }
    AccessTokens.revoke(state, found.get(0), nowMillis);
    return Outcome.done();
  }
}
