package io.skerry.metadata.command.identity;

import io.skerry.metadata.model.AccessToken;
import io.skerry.metadata.model.RevokedToken;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;

/// What several commands do with access tokens.
public final class AccessTokens {
  /// No certificate that a token is exchanged for lives longer.
  public static final Duration MAX_CERTIFICATE_LIFE = Duration.ofHours(1);

  /// Clocks of servers differ, and certificates end by the whole second.
  private static final Duration REMEMBERED = MAX_CERTIFICATE_LIFE.plusMinutes(10);

  private static final int MAX_SWEPT = 100;

  private AccessTokens() {}

  static void requireOwn(Caller caller, int uid) throws RejectedException {
    if (caller.uid() != uid && !caller.superuser()) {
      throw new RejectedException(
          ErrorCode.NOT_PERMITTED, caller.principal() + " has no say over tokens of others");
    }
  }

  /// Takes a token back, and forgets those whose certificates have ended long ago.
  static void revoke(Overlay state, AccessToken token, long nowMillis) {
    state.delete(token.key());
    for (RevokedToken old : state.scan(RevokedToken.all(), MAX_SWEPT)) {
      if (old.atMillis() + REMEMBERED.toMillis() > nowMillis) {
        break;
      }
      state.delete(old.key());
    }
    state.put(new RevokedToken(nowMillis, token.id()));
  }
}
