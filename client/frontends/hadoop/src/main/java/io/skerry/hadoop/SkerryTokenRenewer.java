package io.skerry.hadoop;

import io.skerry.client.Skerry;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.TokenAccess;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.security.token.SecretManager.InvalidToken;
import org.apache.hadoop.security.token.Token;
import org.apache.hadoop.security.token.TokenRenewer;

/// Renews and cancels delegation tokens on behalf of the resource manager. Needs only the token,
/// with no identity or configuration of its own.
public final class SkerryTokenRenewer extends TokenRenewer {
  @Override
  public boolean handleKind(Text kind) {
    return SkerryTokenIdentifier.KIND.equals(kind);
  }

  @Override
  public boolean isManaged(Token<?> token) {
    return true;
  }

  /// Tokens are issued for their full lifetime, so renewal only checks that the token is still
  /// valid.
  ///
  /// @return the expiry time in milliseconds since the epoch
  @Override
  public long renew(Token<?> token, Configuration configuration) throws IOException {
    try (Skerry skerry = Skerry.connect(login(token))) {
      // The response announces the mirror partners, which are needed after a failover.
      var unused = skerry.cluster().whoAmI();
      return skerry.credentialsExpireAt().toEpochMilli();
    }
  }

  /// Revokes the token. Does nothing if it is already invalid, or if it was forwarded and is
  /// therefore shared.
  @Override
  public void cancel(Token<?> token, Configuration configuration) throws IOException {
    if (DelegationTokens.isForwarded(token)) {
      return;
    }
    ClientConfig config;
    try {
      config = login(token);
    } catch (InvalidToken e) {
      return;
    }
    try (Skerry skerry = Skerry.connect(config)) {
      String id = ((TokenLogin) config.login().orElseThrow()).id();
      var revocation = skerry.cluster().credentials().revoke(CredentialKind.TOKEN, id);
      if (!revocation.mirrorWarnings().isEmpty()) {
        throw new IOException(
            "token %s remains valid: %s".formatted(id, revocation.mirrorWarnings().get(0)));
      }
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND) {
        throw e;
      }
    }
  }

  private static ClientConfig login(Token<?> token) throws IOException {
    try {
      return TokenAccess.logIn(
          DelegationTokens.text(token), Optional.empty(), ProcessEnvironment.ofProcess());
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.TOKEN_REFUSED) {
        throw (InvalidToken) new InvalidToken(String.valueOf(e.getMessage())).initCause(e);
      }
      throw e;
    }
  }
}
