package io.skerry.syncdaemon.jobs;

import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.ClientConfigFile;
import io.skerry.client.config.Identity;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.Profile;
import io.skerry.client.config.Profiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/// The cluster and identity of a job, independent of the daemon's environment and of later changes
/// to the defaults. Contains no secrets.
///
/// @param source the configuration file or, if `cluster` is empty, a local cluster's directory
/// @param cluster a profile name or a list of addresses
public record ClusterSelection(
    Path source,
    Optional<String> cluster,
    String identity,
    Optional<String> site,
    Optional<Integer> timeoutSeconds) {
  /// Records a profile that the user's configuration currently resolves.
  ///
  /// @param as the name of an identity; empty for the profile's default
  /// @param timeout of each request, in seconds
  /// @throws io.skerry.client.config.ConfigurationException if the profile has no such identity
  public static ClusterSelection of(
      ProcessEnvironment user,
      Profile profile,
      Optional<String> as,
      Optional<String> site,
      Optional<Integer> timeout) {
    Identity files = profile.identityOrFail(as);
    String identity =
        profile.identities().entrySet().stream()
            .filter(entry -> entry.getValue().equals(files))
            .findFirst()
            .orElseThrow()
            .getKey();
    Optional<LocalClusterFile> local =
        LocalClusterFile.of(user)
            .filter(file -> file.profile().identities().equals(profile.identities()));
    if (local.isPresent()) {
      return new ClusterSelection(local.get().dir(), Optional.empty(), identity, site, timeout);
    }
    ClientConfigFile file = ClientConfigFile.of(user);
    String cluster =
        file.names().contains(profile.name())
            ? profile.name()
            : String.join(",", profile.servers());
    return new ClusterSelection(file.path(), Optional.of(cluster), identity, site, timeout);
  }

  /// Loads the current addresses and credentials. Caches are disabled, as sync requires.
  ///
  /// @throws io.skerry.client.config.ConfigurationException if they are no longer configured
  ClientConfig config(ProcessEnvironment user) {
    Profiles profiles = new Profiles(user.with("SKERRY_CONFIG", source.toString()));
    ClientConfig config =
        cluster
            .map(profiles::resolve)
            .orElseGet(new LocalClusterFile(source)::profile)
            .clientConfig(Optional.of(identity))
            .withStateDirectory(user.stateDirectory())
            .withoutCaches();
    config = site.map(config::withSite).orElse(config);
    return timeoutSeconds.map(Duration::ofSeconds).map(config::withCallTimeout).orElse(config);
  }
}
