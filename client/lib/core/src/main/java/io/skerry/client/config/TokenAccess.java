package io.skerry.client.config;

import io.skerry.client.auth.Login;
import io.skerry.client.auth.SiteLogins;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.auth.WorkloadLogin;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.Sha256;
import io.skerry.transport.security.AccessToken;
import io.skerry.transport.security.WorkloadAddress;
import java.nio.file.Path;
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
        .or(() -> workload.map(it -> workloadConfig(it, cluster, environment)));
  }

  private static ClientConfig workloadConfig(
      String address, Optional<String> cluster, ProcessEnvironment environment) {
    String file =
        environment
            .variable(WORKLOAD_FILE_VARIABLE)
            .orElseThrow(() ->
                new ConfigurationException(
                    WORKLOAD_VARIABLE + " also needs " + WORKLOAD_FILE_VARIABLE));
    try {
      Path token = environment.resolve(file);
      return config(
          WorkloadAddress.parse(address).cluster(),
          address,
          (partner, timeout) ->
              partner.isPresent()
                  ? WorkloadLogin.login(address, token, partner.get(), timeout)
                  : WorkloadLogin.login(address, token, timeout),
          cluster,
          environment);
    } catch (SkerryException | IllegalArgumentException e) {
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
      return logIn(token, cluster, environment);
    } catch (SkerryException | IllegalArgumentException e) {
      throw new ConfigurationException(source + ": " + e.getMessage());
    }
  }

  /// Like [#config], for a caller that distinguishes failures.
  ///
  /// @throws SkerryException TOKEN_REFUSED if the token is expired or revoked; UNAVAILABLE if no
  ///   server responds
  /// @throws IllegalArgumentException if the token is malformed
  public static ClientConfig logIn(
      String token, Optional<String> cluster, ProcessEnvironment environment)
      throws SkerryException {
    return config(
        AccessToken.parse(token).joinToken().cluster(),
        token,
        (partner, timeout) ->
            partner.isPresent()
                ? TokenLogin.login(token, partner.get(), timeout)
                : TokenLogin.login(token, timeout),
        cluster,
        environment);
  }

  /// @param issuer the ID of the credential's cluster
  private static ClientConfig config(
      String issuer,
      String credential,
      SiteLogins.Attempt attempt,
      Optional<String> cluster,
      ProcessEnvironment environment)
      throws SkerryException {
    Path locations = environment.stateDirectory().resolve("locations").resolve(hash(credential));
    Login login = SiteLogins.login(issuer, locations, TIMEOUT, attempt);
    ClientConfig config = ClientConfig.ofToken(login).withLocationFile(locations);
    return cluster
        .filter(name -> !name.equals(issuer) && login.cluster().equals(issuer))
        .map(name -> config.withServers(new Profiles(environment).resolve(name).servers()))
        .orElse(config);
  }

  private static String hash(String credential) {
    return Sha256.hex(credential).substring(0, 32);
  }
}
