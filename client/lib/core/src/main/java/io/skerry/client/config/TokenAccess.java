package io.skerry.client.config;

import io.skerry.client.auth.Login;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.auth.WorkloadLogin;
import io.skerry.client.error.SkerryException;
import java.time.Duration;
import java.util.Optional;

/// Builds a client configuration from an access token (ADR 0008) or a workload's token, without a
/// configuration file or certificate.
public final class TokenAccess {
  /// The environment variable that contains the token.
  public static final String VARIABLE = "SKERRY_TOKEN";

  /// The environment variable that contains the address for [WorkloadLogin].
  public static final String WORKLOAD_VARIABLE = "SKERRY_WORKLOAD";

  /// The environment variable that names the file with the workload's token.
  public static final String WORKLOAD_FILE_VARIABLE = "SKERRY_WORKLOAD_TOKEN_FILE";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private TokenAccess() {}

  /// Logs in with the token in the environment. Fails like [#config].
  ///
  /// @param identity an explicitly selected identity, which takes precedence over the token
  /// @param cluster the cluster selected by the user; empty for the token's cluster
  /// @return the configuration; empty if no token is set or an identity was selected
  public static Optional<ClientConfig> of(
      ProcessEnvironment environment, Optional<String> identity, Optional<String> cluster) {
    if (identity.isPresent()) {
      return Optional.empty();
    }
    Optional<String> token = environment.variable(VARIABLE);
    Optional<String> workload = environment.variable(WORKLOAD_VARIABLE);
    if (token.isPresent() && workload.isPresent()) {
      throw new ConfigurationException("set only one of " + VARIABLE + " and " + WORKLOAD_VARIABLE);
    }
    return token
        .map(text -> config(VARIABLE, text, cluster, environment))
        .or(() -> workload.map(it -> config(workloadLogin(it, environment), cluster, environment)));
  }

  private static Login workloadLogin(String address, ProcessEnvironment environment) {
    String file =
        environment
            .variable(WORKLOAD_FILE_VARIABLE)
            .orElseThrow(
                () ->
                    new ConfigurationException(
                        WORKLOAD_VARIABLE + " also needs " + WORKLOAD_FILE_VARIABLE));
    try {
      return WorkloadLogin.login(address, environment.resolve(file), TIMEOUT);
    } catch (SkerryException e) {
      throw new ConfigurationException(WORKLOAD_VARIABLE + ": " + e.getMessage());
    }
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
      return config(TokenLogin.login(token, TIMEOUT), cluster, environment);
    } catch (SkerryException e) {
      throw new ConfigurationException(source + ": " + e.getMessage());
    }
  }

  private static ClientConfig config(
      Login login, Optional<String> cluster, ProcessEnvironment environment) {
    ClientConfig config = ClientConfig.ofToken(login);
    return cluster
        .filter(name -> !name.equals(login.cluster()))
        .map(name -> config.withServers(new Profiles(environment).resolve(name).servers()))
        .orElse(config);
  }
}
