package io.skerry.client.config;

import io.skerry.client.auth.TokenLogin;
import io.skerry.client.error.SkerryException;
import java.time.Duration;
import java.util.Optional;

/// Acting by an access token, which needs neither a configuration file nor a certificate (ADR
/// 0040).
public final class TokenAccess {
  /// The variable of the environment that holds a token.
  public static final String VARIABLE = "SKERRY_TOKEN";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private TokenAccess() {}

  /// How to connect by the token of the environment; empty if there is none or an identity was
  /// chosen, which comes first.
  ///
  /// @param cluster as the user named it; empty: the token's
  public static Optional<ClientConfig> of(
      ProcessEnvironment environment, Optional<String> identity, Optional<String> cluster) {
    return identity.isPresent()
        ? Optional.empty()
        : environment
            .variable(VARIABLE)
            .map(token -> config(VARIABLE, token, cluster, environment));
  }

  /// How to connect by a token. A cluster that was named is asked at its own servers, so that a
  /// token of another one opens nothing there.
  ///
  /// @param source where the token comes from, for messages
  public static ClientConfig config(
      String source, String token, Optional<String> cluster, ProcessEnvironment environment) {
    try {
      TokenLogin login = TokenLogin.begin(token, TIMEOUT);
      ClientConfig config = ClientConfig.ofToken(login);
      return cluster
          .filter(named -> !named.equals(login.cluster()))
          .map(named -> config.withServers(new Profiles(environment).named(named).servers()))
          .orElse(config);
    } catch (SkerryException e) {
      throw new ConfigurationException(source + ": " + e.getMessage());
    }
  }
}
