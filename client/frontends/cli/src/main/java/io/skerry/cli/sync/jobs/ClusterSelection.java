package io.skerry.cli.sync.jobs;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.ClientConfigFile;
import io.skerry.client.config.Identity;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.Profile;
import io.skerry.client.config.Profiles;
import io.skerry.client.config.TokenAccess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/// The cluster and identity of a job, independent of the daemon's environment and of later changes
/// to the defaults. Contains no secrets.
///
/// @param source the configuration file or, if `cluster` is empty, a local cluster's directory
/// @param cluster a profile name or a list of addresses
record ClusterSelection(
    Path source,
    Optional<String> cluster,
    String identity,
    Optional<String> site,
    Optional<Integer> timeoutSeconds) {
  /// Returns what the options and the environment of a command select.
  static ClusterSelection of(CommandContext context, RemotePath path) {
    Optional<String> as = context.globals().as();
    if (as.isEmpty() && context.variable(TokenAccess.VARIABLE).isPresent()) {
      throw CommandException.of(
          "a job does not store SKERRY_TOKEN; use --as with an identity from skerry join");
    }
    Optional<Integer> timeout = context.globals().timeoutSeconds();
    Profile profile = new Connections(context).select(path.cluster());
    Identity files = profile.identityOrFail(as.or(() -> context.variable("SKERRY_AS")));
    String identity =
        profile.identities().entrySet().stream()
            .filter(entry -> entry.getValue().equals(files))
            .findFirst()
            .orElseThrow()
            .getKey();
    Optional<String> site = context.globals().site();
    ProcessEnvironment environment = context.processEnvironment();
    Optional<LocalClusterFile> local =
        LocalClusterFile.of(environment)
            .filter(file -> file.profile().identities().equals(profile.identities()));
    if (local.isPresent()) {
      return new ClusterSelection(local.get().dir(), Optional.empty(), identity, site, timeout);
    }
    ClientConfigFile file = ClientConfigFile.of(environment);
    String cluster =
        file.names().contains(profile.name())
            ? profile.name()
            : String.join(",", profile.servers());
    return new ClusterSelection(file.path(), Optional.of(cluster), identity, site, timeout);
  }

  /// Loads the current addresses and credentials. Caches are disabled, as sync requires.
  ///
  /// @throws io.skerry.client.config.ConfigurationException if they are no longer configured
  ClientConfig config(CommandContext context) {
    Profiles profiles =
        new Profiles(context.processEnvironment().with("SKERRY_CONFIG", source.toString()));
    ClientConfig config =
        cluster
            .map(profiles::resolve)
            .orElseGet(new LocalClusterFile(source)::profile)
            .clientConfig(Optional.of(identity))
            .withoutCaches();
    config = site.map(config::withSite).orElse(config);
    return timeoutSeconds.map(Duration::ofSeconds).map(config::withCallTimeout).orElse(config);
  }
}
