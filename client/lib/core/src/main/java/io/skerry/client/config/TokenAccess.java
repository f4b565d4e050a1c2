package io.skerry.client.config;

import io.skerry.client.auth.TokenLogin;
import io.skerry.client.error.SkerryException;
import java.time.Duration;
import java.util.Optional;

/// Builds a client configuration from an access token, without a configuration file or certificate
/// (ADR 0008).
public final class TokenAccess {
  /// The environment variable that contains the token.
  public static final String VARIABLE = "SKERRY_TOKEN";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private TokenAccess() {}

  /// Logs in with the token in the environment. Fails like [#config].
  ///
  /// @param identity an explicitly selected identity, which takes precedence over the token
  /// @param cluster the cluster selected by the user; empty for the token's cluster
  /// @return the configuration; empty if no token is set or an identity was selected
  public static Optional<ClientConfig> of(
      ProcessEnvironment environment, Optional<String> identity, Optional<String> cluster) {
    return identity.isPresent()
        ? Optional.empty()
        : environment
            .variable(VARIABLE)
            .map(token -> config(VARIABLE, token, cluster, environment));
  }

  /// Like [#of], but falls back to the cluster's profile, with the given identity or `SKERRY_AS`.
  public static ClientConfig orProfile(
      ProcessEnvironment environment, Optional<String> identity, String cluster) {
    Optional<String> name = identity.or(() -> environment.variable("SKERRY_AS"));
    return of(environment, identity, Optional.of(cluster))
        .orElseGet(() -> new Profiles(environment).resolve(cluster).clientConfig(name));
  }

  /// Logs in with a token. If `cluster` is given, its servers are used, so that a token for another
  /// cluster fails instead of silently connecting there.
  ///
  /// @param source the token's origin, for error messages
  /// @throws ConfigurationException if the token is rejected or no server responds
  public static ClientConfig config(
      String source, String token, Optional<String> cluster, ProcessEnvironment environment) {
    try {
      TokenLogin login = TokenLogin.login(token, TIMEOUT);
      ClientConfig config = ClientConfig.ofToken(login);
      return cluster
          .filter(name -> !name.equals(login.cluster()))
          .map(name -> config.withServers(new Profiles(environment).resolve(name).servers()))
          .orElse(config);
    } catch (SkerryException e) {
      throw new ConfigurationException(source + ": " + e.getMessage());
    }
  }
}
