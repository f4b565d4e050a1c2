package io.skerry.cli.config;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.ClientConfigFile;
import io.skerry.client.config.ConfigurationException;
import io.skerry.client.config.ContentCache;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.config.Profile;
import io.skerry.client.config.Profiles;
import io.skerry.client.config.TokenAccess;
import io.skerry.provision.PidFile;
import io.skerry.provision.local.LocalLayout;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Selects the cluster and identity for a command and opens the connection.
public final class Connections {
  /// How early to warn of certificate expiry. Only long-running commands renew certificates, and no
  /// join token can be created after the last administrator's has expired.
  private static final Duration EXPIRY_WARNING = Duration.ofDays(14);

  private static final int CONNECT_MILLIS = 2_000;

  private final CommandContext context;

  private final boolean allowStopped;

  public Connections(CommandContext context) {
    this(context, false);
  }

  private Connections(CommandContext context, boolean allowStopped) {
    this.context = context;
    this.allowStopped = allowStopped;
  }

  /// Returns connections that can select a stopped local cluster, to report it as unreachable.
  public Connections allowingStopped(boolean allow) {
    return new Connections(context, allow);
  }

  /// Returns a configuration without caches, because a sync must never act on stale metadata.
  ///
  /// @param continuous whether a stopped local cluster can be selected, to wait for it
  public ClientConfig configForSync(RemotePath path, boolean continuous) {
    return allowingStopped(continuous).config(path.cluster()).withoutCaches();
  }

  /// Returns a configuration without caches. A stopped local cluster can be selected.
  public ClientConfig configForConsole() {
    return allowingStopped(true).config(Optional.empty()).withoutCaches();
  }

  /// Connects to the cluster that these paths, the options and the environment select.
  public Skerry open(List<RemotePath> paths) {
    return connect(configFor(paths));
  }

  /// Returns the configuration that [#open(List)] uses.
  public ClientConfig configFor(List<RemotePath> paths) {
    return config(clusterInUris(paths));
  }

  /// Connects with stale reads and all caches disabled regardless of the profile, except for a
  /// metadata cache of the given size.
  public Skerry openForBenchmark(List<RemotePath> paths, long metadataCacheBytes) {
    return connect(
        config(clusterInUris(paths)).withoutCaches().withMetadataCacheBytes(metadataCacheBytes));
  }

  /// Returns the local cluster if it is running and the paths refer to it.
  public Optional<LocalClusterFile> local(List<RemotePath> paths) {
    List<String> servers = allowingStopped(true).configFor(paths).servers();
    return LocalClusterFile.of(context.processEnvironment())
        .filter(Connections::isRunning)
        .filter(local -> !Collections.disjoint(servers, local.profile().servers()));
  }

  /// Connects, and warns if the certificate is about to expire.
  public Skerry connect(ClientConfig config) {
    try {
      Skerry skerry = Skerry.connect(config);
      if (config.login().isEmpty()
          && skerry.credentialsExpireAt().isBefore(Instant.now().plus(EXPIRY_WARNING))) {
        context
            .terminal()
            .note(
                "skerry: warning: your certificate expires at "
                    + skerry.credentialsExpireAt()
                    + "; renew it with: skerry cert renew");
      }
      return skerry;
    } catch (IllegalArgumentException e) {
      // invalid cache directory
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }

  /// Returns the configuration with cache sizes that override the profile.
  ///
  /// @param metadataCacheBytes size of the metadata cache; 0 disables it
  /// @param contentCacheBytes size of the on-disk data cache; 0 uses the profile's setting
  public ClientConfig configWithCaches(
      List<RemotePath> paths, long metadataCacheBytes, long contentCacheBytes) {
    ClientConfig config = config(clusterInUris(paths));
    if (contentCacheBytes > 0) {
      Path directory =
          config
              .contentCache()
              .map(ContentCache::directory)
              .orElseGet(new Profiles(context.processEnvironment())::contentCache);
      config = config.withContentCache(new ContentCache(directory, contentCacheBytes));
    }
    if (metadataCacheBytes == 0) {
      config = config.withMetadataStaleness(Duration.ZERO).withFollowerReads(false);
    }
    return config.withMetadataCacheBytes(metadataCacheBytes);
  }

  /// Connects to the selected cluster, for commands without a path.
  public Skerry open() {
    return open(List.of());
  }

  private Optional<String> clusterInUris(List<RemotePath> paths) {
    List<String> names = paths.stream().flatMap(p -> p.cluster().stream()).distinct().toList();
    if (names.size() > 1) {
      throw CommandException.usage(
          "all paths must be in the same cluster, but found: " + String.join(", ", names));
    }
    Optional<String> uriCluster = names.stream().findFirst();
    if (uriCluster.isPresent() && paths.stream().anyMatch(path -> path.cluster().isEmpty())) {
      requireSelected(uriCluster.get());
    }
    return uriCluster;
  }

  /// Checks that a URI names the selected cluster, so that it cannot silently redirect the plain
  /// paths on the same command line.
  private void requireSelected(String uriCluster) {
    List<String> servers = config(Optional.of(uriCluster)).servers();
    boolean same;
    try {
      same = !Collections.disjoint(servers, config(Optional.empty()).servers());
    } catch (ConfigurationException e) {
      same = true; // no other cluster is selected
    }
    if (!same) {
      throw CommandException.usage(
          "all paths must be in the same cluster, but paths without skerry:// refer to a cluster"
              + " other than "
              + uriCluster);
    }
  }

  /// Selects a profile. In order of precedence: the URI, `-C`, the environment, the local cluster,
  /// the default in the configuration file.
  public Profile select(Optional<String> uriCluster) {
    Optional<String> requested = requestedCluster(uriCluster);
    Profiles profiles = new Profiles(context.processEnvironment());
    if (requested.isPresent()) {
      return profiles.resolve(requested.get());
    }
    Optional<String> directory = context.variable("SKERRY_DIR");
    if (directory.isPresent()) {
      return orJoined(inDirectory(directory.get()));
    }
    Optional<LocalClusterFile> local =
        LocalClusterFile.of(context.processEnvironment()).filter(Connections::isRunning);
    Optional<LocalClusterFile> untrusted =
        LocalClusterFile.findUntrusted(context.processEnvironment());
    if (local.isEmpty() && untrusted.isPresent()) {
      context
          .terminal()
          .error("warning: ignoring a local cluster: " + untrusted.get().untrustedReason());
    }
    try {
      return local
          .map(LocalClusterFile::profile)
          .map(this::orJoined)
          .orElseGet(profiles::defaultProfile);
    } catch (ConfigurationException e) {
      Optional<LocalClusterFile> stopped = LocalClusterFile.of(context.processEnvironment());
      if (stopped.isPresent()
          && !allowStopped
          && local.isEmpty()
          && ClientConfigFile.of(context.processEnvironment()).names().isEmpty()) {
        throw new ConfigurationException(notRunning(stopped.get().dir().toString()));
      }
      return stopped.filter(_ -> allowStopped).orElseThrow(() -> e).profile();
    }
  }

  /// An identity that joined the local cluster with a token is in the configuration file.
  private Profile orJoined(Profile local) {
    Optional<String> missing =
        requestedIdentity().filter(it -> !local.identities().containsKey(it));
    if (missing.isEmpty()) {
      return local;
    }
    Profile joined = new Profiles(context.processEnvironment()).resolve(local.name());
    return joined.identities().containsKey(missing.get()) ? joined : local;
  }

  /// An explicit directory never falls back to the default profile, which is another cluster.
  private Profile inDirectory(String directory) {
    LocalClusterFile local =
        LocalClusterFile.of(context.processEnvironment())
            .orElseThrow(() -> CommandException.of("SKERRY_DIR: no cluster in " + directory));
    if (!allowStopped && !isRunning(local) && !isReachable(local.profile())) {
      // The profile that a restore writes for a cluster has no servers to start.
      throw CommandException.of(
          Files.exists(new LocalLayout(local.dir()).nodes())
              ? notRunning(directory)
              : "the cluster at "
                  + String.join(", ", local.profile().servers())
                  + " is not running");
    }
    return local.profile();
  }

  private String notRunning(String directory) {
    return "the cluster in %s is not running; start it with: %s dev start"
        .formatted(directory, context.command());
  }

  /// Servers that run on other machines or under `skerry server ROLE` leave no pid file.
  private static boolean isReachable(Profile profile) {
    for (String server : profile.knownServers()) {
      try (Socket socket = new Socket()) {
        socket.connect(HostPort.parse(server).socketAddress(), CONNECT_MILLIS);
        return true;
      } catch (IOException | IllegalArgumentException e) {
        // Try the next server.
      }
    }
    return false;
  }

  private Optional<String> requestedCluster(Optional<String> uriCluster) {
    return uriCluster
        .or(() -> context.globals().cluster())
        .or(() -> context.variable("SKERRY_CLUSTER"));
  }

  /// Returns whether any server of the local cluster is running.
  private static boolean isRunning(LocalClusterFile local) {
    if (PidFile.standalone(local.dir()).isAlive()) {
      return true;
    }
    try (var nodes = Files.newDirectoryStream(local.dir().resolve("nodes"))) {
      for (Path node : nodes) {
        if (PidFile.in(node).isAlive()) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      return false;
    }
  }

  private ClientConfig config(Optional<String> uriCluster) {
    ClientConfig config =
        TokenAccess.of(
                context.processEnvironment(), context.globals().as(), requestedCluster(uriCluster))
            .orElseGet(() -> certificateConfig(select(uriCluster)));
    config = config.withStateDirectory(context.processEnvironment().stateDirectory());
    Optional<String> site = context.globals().site();
    if (site.isPresent()) {
      config = config.withSite(site.get());
    }
    Optional<Integer> seconds = context.globals().timeoutSeconds();
    if (seconds.isPresent()) {
      config = config.withCallTimeout(Duration.ofSeconds(seconds.get()));
    }
    return config;
  }

  private ClientConfig certificateConfig(Profile profile) {
    return profile.clientConfig(requestedIdentity());
  }

  private Optional<String> requestedIdentity() {
    return context.globals().as().or(() -> context.variable("SKERRY_AS"));
  }
}
