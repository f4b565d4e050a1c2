package io.skerry.hadoop;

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

/// What a configuration of Hadoop says of one cluster. Each key may be given for all clusters,
/// `fs.skerry.KEY`, and for one, `fs.skerry.cluster.CLUSTER.KEY`, which wins.
final class Settings {
  static final String SCHEME = "skerry";

  /// Path of the client's configuration file; else as for all doors.
  static final String CONFIG = "config";

  /// Name of the identity; else `SKERRY_AS`, else the profile's default.
  static final String IDENTITY = "identity";

  /// Where the program stands.
  static final String SITE = "site";

  /// After which a call without an answer fails; a number with a unit, "30s".
  static final String TIMEOUT = "timeout";

  /// Bytes for contents in flight; "64m".
  static final String MEMORY = "memory";

  /// Bytes for answers about names that the service lets a client keep; "64m", 0 for none.
  static final String METADATA_CACHE = "metadata.cache";

  /// Bytes of memory for blocks that are read here and there; "256m", 0 for none.
  static final String BLOCK_CACHE = "block.cache";

  /// Bytes of this machine's disk for what is read of files; "20g".
  static final String CONTENT_CACHE = "content.cache";

  /// Where; else beside what the commands keep.
  static final String CONTENT_DIRECTORY = "content.cache.directory";

  /// The directory of the cluster that "/" stands for.
  static final String ROOT = "root";

  /// What files say their block size is, by which jobs cut them.
  static final String BLOCK_SIZE = "block.size";

  /// How long delegation tokens live; a number with a unit, "7d".
  static final String TOKEN_LIFE = "token.life";

  private static final long TOKEN_DAYS = 7;
  private static final String PREFIX = "fs." + SCHEME + '.';
  private static final long BLOCK_BYTES = 128L << 20;
  private static final long MIN_MEMORY = 4L << 20;

  /// The library's own default. With half of it four streams have no room for long calls.
  private static final long MAX_MEMORY = 128L << 20;

  /// Some 140,000 files.
  private static final long MAX_METADATA = 256L << 20;

  private final String cluster;
  private final Configuration configuration;

  /// @param uri names the cluster
  Settings(URI uri, Configuration configuration) throws IOException {
    String authority = uri.getRawAuthority();
    if (authority == null || authority.isEmpty()) {
      throw new IOException(uri + ": names no cluster (skerry://CLUSTER/NAMESPACE/PATH)");
    }
    if (authority.indexOf('@') >= 0) {
      throw new IOException(
          uri + ": an identity is chosen by fs.skerry.identity or SKERRY_AS, not in the URI");
    }
    this.cluster = authority;
    this.configuration = configuration;
  }

  /// The key as it is set: that of the cluster, else that of all.
  private String key(String name) {
    String own = PREFIX + "cluster." + cluster + '.' + name;
    return configuration.get(own) == null ? PREFIX + name : own;
  }

  /// Everything that a file system behaves by.
  Map<String, String> all() {
    Map<String, String> all = new HashMap<>(configuration.getPropsWithPrefix(PREFIX));
    all.put("checksums", configuration.get("dfs.checksum.combine.mode", ""));
    all.put("umask", configuration.get(FsPermission.UMASK_LABEL, ""));
    return all;
  }

  /// The whole cluster.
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
    long bytes = configuration.getLongBytes(key(BLOCK_SIZE), BLOCK_BYTES);
    if (bytes <= 0) {
      throw new IllegalArgumentException(key(BLOCK_SIZE) + ": " + bytes + " is not positive");
    }
    return bytes;
  }

  Duration tokenLife() {
    long seconds =
        configuration.getTimeDuration(key(TOKEN_LIFE), TOKEN_DAYS, TimeUnit.DAYS, TimeUnit.SECONDS);
    return Duration.ofSeconds(seconds);
  }

  /// @throws IOException if the cluster or the identity is not known, or a value cannot be used
  ClientConfig clientConfig() throws IOException {
    ProcessEnvironment process = ProcessEnvironment.ofProcess();
    ProcessEnvironment environment =
        text(CONFIG).map(file -> process.with("SKERRY_CONFIG", file)).orElse(process);
    UserGroupInformation user = UserGroupInformation.getCurrentUser();
    URI service = uri();
    Optional<String> delegated = DelegationTokens.find(user, service);
    try {
      ClientConfig config =
          delegated.isPresent()
              ? TokenAccess.config(
                  "delegation token", delegated.get(), Optional.empty(), environment)
              : ownConfig(environment);
      if (delegated.isPresent()) {
        // Jobs that outlive a token are handed the next one in the same credentials.
        config.login().orElseThrow().follow(() -> DelegationTokens.find(user, service));
      }
      Optional<String> site = text(SITE);
      if (site.isPresent()) {
        config = config.withSite(site.get());
      }
      Duration timeout = config.callTimeout();
      long millis =
          configuration.getTimeDuration(
              key(TIMEOUT), timeout.toSeconds(), TimeUnit.SECONDS, TimeUnit.MILLISECONDS);
      long contents = configuration.getLongBytes(key(CONTENT_CACHE), 0);
      if (contents != 0 || text(CONTENT_DIRECTORY).isPresent()) {
        Path usual = new Profiles(environment).contentCache();
        Path directory = text(CONTENT_DIRECTORY).map(Path::of).orElse(usual);
        config = config.withContentCache(new ContentCache(directory, contents));
      }
      long blocks = configuration.getLongBytes(key(BLOCK_CACHE), config.blockCacheBytes());
      return config
          .withBlockCacheBytes(blocks)
          .withCallTimeout(Duration.ofMillis(millis))
          .withMemoryBytes(memory())
          .withMetadataCacheBytes(metadataCache(config));
    } catch (ConfigurationException | IllegalArgumentException e) {
      throw new IOException(SCHEME + "://" + cluster + ": " + e.getMessage(), e);
    }
  }

  /// That of the process itself, as for all doors.
  private ClientConfig ownConfig(ProcessEnvironment environment) {
    Optional<String> identity = text(IDENTITY);
    return TokenAccess.of(environment, identity, Optional.of(cluster))
        .orElseGet(
            () ->
                new Profiles(environment)
                    .named(cluster)
                    .clientConfig(identity.or(() -> environment.variable("SKERRY_AS"))));
  }

  /// Jobs look at the same names again and again; what is kept is never older than what the service
  /// would answer.
  private long metadataCache(ClientConfig profile) {
    long heapShare = Runtime.getRuntime().maxMemory() / 16;
    long usual = Math.max(MIN_MEMORY, Math.min(MAX_METADATA, heapShare));
    return configuration.getLongBytes(
        key(METADATA_CACHE), Math.max(profile.metadataCacheBytes(), usual));
  }

  private long memory() {
    long heapShare = Runtime.getRuntime().maxMemory() / 8;
    return configuration.getLongBytes(
        key(MEMORY), Math.max(MIN_MEMORY, Math.min(MAX_MEMORY, heapShare)));
  }
}
