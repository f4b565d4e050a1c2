package io.skerry.hadoop;

import io.skerry.client.Skerry;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.security.token.SecretManager.InvalidToken;
import org.apache.hadoop.security.token.Token;
import org.apache.hadoop.security.token.TokenRenewer;

/// Looks after delegation tokens for whoever runs the jobs. It needs nothing but the tokens: no
/// identity of its own and no configuration.
public final class SkerryTokenRenewer extends TokenRenewer {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Override
  public boolean handleKind(Text kind) {
    return SkerryTokenIdentifier.KIND.equals(kind);
  }

  @Override
  public boolean isManaged(Token<?> token) {
    return true;
  }

  /// Tokens are made for their whole life, so renewing one only asks whether it still lives.
  ///
  /// @return when it ends, milliseconds
  @Override
  public long renew(Token<?> token, Configuration configuration) throws IOException {
    return login(token).ends().toEpochMilli();
  }

  /// Takes the token back; one that is over already is fine. One that was handed on stays: others
  /// use it, too.
  @Override
  public void cancel(Token<?> token, Configuration configuration) throws IOException {
    if (DelegationTokens.handedOn(token)) {
      return;
    }
    TokenLogin login;
    try {
      login = login(token);
    } catch (InvalidToken e) {
      return;
    }
    try (Skerry skerry = Skerry.connect(ClientConfig.ofToken(login))) {
      skerry.cluster().revokeAccessToken("", login.id());
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND) {
        throw e;
      }
    }
  }

  private static TokenLogin login(Token<?> token) throws IOException {
    try {
      return TokenLogin.begin(DelegationTokens.text(token), TIMEOUT);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.TOKEN_REFUSED) {
        throw (InvalidToken) new InvalidToken(String.valueOf(e.getMessage())).initCause(e);
      }
      throw e;
    }
  }
}
