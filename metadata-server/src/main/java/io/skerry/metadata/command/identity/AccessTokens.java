package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.account.AccessToken;
import io.skerry.metadata.model.account.RevokedToken;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.time.Duration;

/// Logic shared by the access token commands.
public final class AccessTokens {
  /// Maximum lifetime of a certificate issued for an access token.
  public static final Duration MAX_CERTIFICATE_TTL = Duration.ofHours(1);

  /// Includes a margin for clock skew and for the one-second precision of certificate expiry.
  private static final Duration REVOCATION_RETENTION = MAX_CERTIFICATE_TTL.plusMinutes(10);

  private static final int MAX_SWEPT = 100;

  private AccessTokens() {}

  static void requireOwnerOrAdmin(Caller caller, int uid) throws RejectedException {
    if (caller.uid() != uid && !caller.superuser()) {
      throw notPermitted(caller.principal() + " may not manage other users' tokens");
    }
  }

  /// Revokes a token, and deletes old revocations whose certificates have all expired.
  public static void revoke(Overlay state, AccessToken token, long nowMillis) {
    state.delete(token.key());
    for (RevokedToken old : state.scan(RevokedToken.all(), MAX_SWEPT)) {
      if (old.atMillis() + REVOCATION_RETENTION.toMillis() > nowMillis) {
        break;
      }
      state.delete(old.key());
    }
    state.put(new RevokedToken(nowMillis, token.id()));
  }
}
