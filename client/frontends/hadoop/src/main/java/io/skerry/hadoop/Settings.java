package io.skerry.hadoop;

import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.ConfigurationException;
import io.skerry.client.config.ContentCache;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.Profiles;
import io.skerry.client.config.TokenAccess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.UserGroupInformation;

/// Reads the Hadoop configuration for one cluster. `fs.skerry.KEY` applies to all clusters, and
/// `fs.skerry.cluster.CLUSTER.KEY` overrides it for one.
final class Settings {
  static final String SCHEME = "skerry";

  /// Path of the client configuration file. Defaults to the one that the CLI uses.
  static final String CONFIG = "config";

  /// Identity name. Defaults to `SKERRY_AS`, then to the profile's default.
  static final String IDENTITY = "identity";

  /// Site in which the client runs.
  static final String SITE = "site";

  /// Request timeout, such as "30s".
  static final String TIMEOUT = "timeout";

  /// Whether requests wait indefinitely for an unreachable cluster.
  static final String HARD = "hard";

  /// Memory limit for file data in flight, such as "64m".
  static final String MEMORY = "memory";

  /// Size of the metadata cache, such as "64m"; 0 disables it.
  static final String METADATA_CACHE = "metadata.cache";

  /// Size of the in-memory block cache for random reads, such as "256m"; 0 disables it.
  static final String BLOCK_CACHE = "block.cache";

  /// Size of the local disk cache for file data, such as "20g".
  static final String CONTENT_CACHE = "content.cache";

  /// Directory of the disk cache. Defaults to the CLI's cache location.
  static final String CONTENT_DIRECTORY = "content.cache.directory";

  /// Cluster directory that the Hadoop root maps to.
  static final String ROOT = "root";

  /// Block size reported for files, which determines input splits.
  static final String BLOCK_SIZE = "block.size";

  /// Lifetime of delegation tokens, such as "7d".
  static final String TOKEN_TTL = "token.ttl";

  private static final long DEFAULT_TOKEN_TTL_DAYS = 7;
  private static final String PREFIX = "fs." + SCHEME + '.';
  private static final long DEFAULT_BLOCK_BYTES = 128L << 20;
  private static final long MIN_MEMORY = 4L << 20;

  /// The client library's default. Half of this is too little for four streams to use large
  /// requests.
  private static final long MAX_MEMORY = 128L << 20;

  /// Enough for about 140,000 files.
  private static final long MAX_METADATA = 256L << 20;

  private final String cluster;
  private final Configuration configuration;

  /// @param uri a URI whose authority names the cluster
  Settings(URI uri, Configuration configuration) throws IOException {
    String authority = uri.getRawAuthority();
    if (authority == null || authority.isEmpty()) {
      throw new IOException(uri + ": missing cluster (expected skerry://CLUSTER/NAMESPACE/PATH)");
    }
    if (authority.indexOf('@') >= 0) {
      throw new IOException(
          uri + ": user info is not allowed in the URI; set fs.skerry.identity or SKERRY_AS");
    }
    this.cluster = authority;
    this.configuration = configuration;
  }

  /// Returns the cluster-specific key if it is set, otherwise the global key.
  private String key(String name) {
    String clusterKey = PREFIX + "cluster." + cluster + '.' + name;
    return configuration.get(clusterKey) == null ? PREFIX + name : clusterKey;
  }

  /// Returns all settings that affect the file system's behavior.
  Map<String, String> all() {
    Map<String, String> all = new HashMap<>(configuration.getPropsWithPrefix(PREFIX));
    all.put("checksums", configuration.get("dfs.checksum.combine.mode", ""));
    all.put("umask", configuration.get(FsPermission.UMASK_LABEL, ""));
    return all;
  }

  /// Returns the cluster's URI, without a path.
  URI uri() {
    return URI.create(SCHEME + "://" + cluster);
  }

  private Optional<String> text(String name) {
    return Optional.ofNullable(configuration.getTrimmed(key(name)))
        .filter(value -> !value.isEmpty());
  }

  String root() {
    return text(ROOT).orElse("/");
  }

  long blockBytes() {
    long bytes = configuration.getLongBytes(key(BLOCK_SIZE), DEFAULT_BLOCK_BYTES);
    if (bytes <= 0) {
      throw new IllegalArgumentException(key(BLOCK_SIZE) + ": " + bytes + " is not positive");
    }
    return bytes;
  }

  Duration tokenTtl() {
    long seconds =
        configuration.getTimeDuration(
            key(TOKEN_TTL), DEFAULT_TOKEN_TTL_DAYS, TimeUnit.DAYS, TimeUnit.SECONDS);
    return Duration.ofSeconds(seconds);
  }

  /// @throws IOException if the cluster or identity is unknown, or a value is invalid
  ClientConfig clientConfig() throws IOException {
    ProcessEnvironment process = ProcessEnvironment.ofProcess();
    ProcessEnvironment environment =
        text(CONFIG).map(file -> process.with("SKERRY_CONFIG", file)).orElse(process);
    UserGroupInformation user = UserGroupInformation.getCurrentUser();
    URI service = uri();
    Optional<String> delegationToken = DelegationTokens.find(user, service);
    try {
      ClientConfig config =
          delegationToken.isPresent()
              ? TokenAccess.config(
                  "delegation token", delegationToken.get(), Optional.empty(), environment)
              : TokenAccess.orProfile(environment, text(IDENTITY), cluster);
      if (delegationToken.isPresent() && config.login().orElseThrow() instanceof TokenLogin login) {
        // Long-running jobs receive replacement tokens through the same credentials.
        login.setTokenSource(() -> DelegationTokens.find(user, service));
      }
      config = text(SITE).map(config::withSite).orElse(config);
      if (configuration.getBoolean(key(HARD), false)) {
        System.Logger log = System.getLogger("io.skerry.hadoop");
        config = config.withHardRetries(line -> log.log(System.Logger.Level.WARNING, line));
      }
      Duration timeout = config.callTimeout();
      long millis =
          configuration.getTimeDuration(
              key(TIMEOUT), timeout.toSeconds(), TimeUnit.SECONDS, TimeUnit.MILLISECONDS);
      long diskCacheBytes = configuration.getLongBytes(key(CONTENT_CACHE), 0);
      if (diskCacheBytes != 0 || text(CONTENT_DIRECTORY).isPresent()) {
        Path defaultDirectory = new Profiles(environment).contentCache();
        Path directory = text(CONTENT_DIRECTORY).map(Path::of).orElse(defaultDirectory);
        config = config.withContentCache(new ContentCache(directory, diskCacheBytes));
      }
      long blockCacheBytes = configuration.getLongBytes(key(BLOCK_CACHE), config.blockCacheBytes());
      return config
          .withBlockCacheBytes(blockCacheBytes)
          .withCallTimeout(Duration.ofMillis(millis))
          .withMemoryBytes(memory())
          .withMetadataCacheBytes(metadataCache(config));
    } catch (ConfigurationException | IllegalArgumentException e) {
      throw new IOException(SCHEME + "://" + cluster + ": " + e.getMessage(), e);
    }
  }

  /// The metadata cache is on by default: jobs stat the same paths repeatedly, and delegations keep
  /// it coherent.
  private long metadataCache(ClientConfig profile) {
    long heapShare = Runtime.getRuntime().maxMemory() / 16;
    long defaultBytes = Math.max(MIN_MEMORY, Math.min(MAX_METADATA, heapShare));
    return configuration.getLongBytes(
        key(METADATA_CACHE), Math.max(profile.metadataCacheBytes(), defaultBytes));
  }

  private long memory() {
    long heapShare = Runtime.getRuntime().maxMemory() / 8;
    return configuration.getLongBytes(
        key(MEMORY), Math.max(MIN_MEMORY, Math.min(MAX_MEMORY, heapShare)));
  }
}
