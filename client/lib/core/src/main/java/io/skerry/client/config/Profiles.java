package io.skerry.client.config;

import io.skerry.proto.types.Spelling;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Resolves a cluster name to a [Profile] from the configuration file, the local cluster or an
/// address list. Thread-safe.
public final class Profiles {
  private static final String NO_CLUSTER_MESSAGE =
      "no cluster is configured; run the line skerry join TOKEN that an administrator gets from"
          + " skerry user invite NAME, or start a local cluster with: skerry dev start";
  private static final Pattern ADDRESSES =
      Pattern.compile("[^:,]+:[0-9]{1,5}(,[^:,]+:[0-9]{1,5})*");

  private final ProcessEnvironment environment;

  public Profiles(ProcessEnvironment environment) {
    this.environment = environment;
  }

  /// Returns the profile for a cluster.
  ///
  /// @param cluster a profile name, the local cluster's name or `host:port[,host:port]`
  /// @throws ConfigurationException if the cluster is unknown or its configuration is invalid
  public Profile resolve(String cluster) {
    ClientConfigFile file = ClientConfigFile.of(environment);
    Optional<Profile> profile = file.profile(cluster, hints(cluster));
    if (profile.isPresent()) {
      return profile.get();
    }
    Optional<Profile> local = LocalClusterFile.of(environment).map(LocalClusterFile::profile);
    if (local.isPresent() && local.get().name().equals(cluster)) {
      return local.get();
    }
    if (ADDRESSES.matcher(cluster).matches()) {
      return byAddress(file, List.of(cluster.split(",")), local);
    }
    throw new ConfigurationException(
        "unknown cluster \""
            + cluster
            + '"'
            + Spelling.suggestion(cluster, file.names())
            + ": not in "
            + file.path()
            + " and not of the form host:port; to add a cluster, run: skerry join TOKEN");
  }

  /// Returns the configuration file's default profile.
  ///
  /// @throws ConfigurationException if there is none
  public Profile defaultProfile() {
    ClientConfigFile file = ClientConfigFile.of(environment);
    String name =
        file.defaultProfile().orElseThrow(() -> new ConfigurationException(NO_CLUSTER_MESSAGE));
    return file.profile(name, hints(name))
        .orElseThrow(() ->
            new ConfigurationException(
                file.path() + ": default cluster \"" + name + "\" is not defined"));
  }

  private Profile byAddress(ClientConfigFile file, List<String> servers, Optional<Profile> local) {
    if (local.isPresent() && local.get().servers().containsAll(servers)) {
      // Use only the given addresses, so that the user can query a specific server.
      return local.get().withServers(servers);
    }
    return new Profile(
        servers.get(0),
        servers,
        Optional.empty(),
        Optional.empty(),
        file.allIdentities(),
        Profile.MetadataCacheSettings.DISABLED,
        0,
        Optional.empty(),
        Optional.of(hints(servers.get(0))));
  }

  private Path hints(String profile) {
    return environment
        .cacheDirectory()
        .resolve("hints-" + profile.replaceAll("[^A-Za-z0-9.-]", "_"));
  }

  /// Returns the default content cache directory.
  public Path contentCache() {
    return environment.cacheDirectory().resolve(ClientConfigFile.CONTENT_DIR);
  }
}
