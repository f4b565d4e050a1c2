package io.skerry.client.config;

import io.skerry.proto.types.Units;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The user's configuration file, with cluster profiles and identities. Methods throw
/// [ConfigurationException] if it is invalid.
///
/// An identity is listed as `NAME`, or as `NAME@PROFILE` if several clusters use the same name. Its
/// `cluster` field names its profile.
///
/// @param path location of the file
/// @param content the parsed file; empty if it does not exist
public record ClientConfigFile(Path path, Optional<Yaml> content) {
  /// Default content cache directory, next to the leader hint files.
  static final String CONTENT_DIR = "content";

  /// Loads `$SKERRY_CONFIG` or, if unset, `config.yaml` in [ProcessEnvironment#configDirectory].
  /// The file need not exist.
  public static ClientConfigFile of(ProcessEnvironment environment) {
    Path path =
        environment
            .variable("SKERRY_CONFIG")
            .map(environment::resolve)
            .orElseGet(() -> environment.configDirectory().resolve("config.yaml"));
    if (!Files.exists(path)) {
      return new ClientConfigFile(path, Optional.empty());
    }
    Yaml yaml = Yaml.read(path).onlyKeys(ClientKey.Section.TOP.keys());
    yaml.flag(ClientKey.NOTIFICATIONS.key); // the daemon cannot report a mistake
    return new ClientConfigFile(path, Optional.of(yaml));
  }

  /// Returns the name of the default profile, or of the only profile.
  public Optional<String> defaultProfile() {
    return content
        .flatMap(yaml -> yaml.text("default"))
        .or(() -> names().size() == 1 ? names().stream().findFirst() : Optional.empty());
  }

  /// Returns whether the sync daemon shows desktop notifications.
  public boolean notifications() {
    String key = ClientKey.NOTIFICATIONS.key;
    return content.map(yaml -> !yaml.values().containsKey(key) || yaml.flag(key)).orElse(true);
  }

  /// Returns all profile names.
  public List<String> names() {
    return content
        .map(yaml -> List.copyOf(yaml.section("clusters").values().keySet()))
        .orElse(List.of());
  }

  /// Returns the named profile, if it exists.
  ///
  /// @param hints the profile's leader hint file
  public Optional<Profile> profile(String name, Path hints) {
    return content
        .filter(yaml -> yaml.section("clusters").values().containsKey(name))
        .map(yaml -> profile(yaml, name, hints));
  }

  private Profile profile(Yaml yaml, String name, Path hints) {
    Yaml cluster =
        yaml.section("clusters").section(name).onlyKeys(ClientKey.Section.CLUSTER.keys());
    List<String> servers = cluster.texts("servers");
    if (servers.isEmpty()) {
      throw new ConfigurationException(cluster.location() + ": \"servers\" is missing");
    }
    return new Profile(
        name,
        servers,
        cluster.text("site"),
        cluster.text("identity"),
        identities(yaml, name),
        metadata(cluster),
        ClientKey.BLOCK_CACHE_SIZE.read(cluster, Units::parseSize),
        content(cluster, hints.resolveSibling(CONTENT_DIR)),
        Optional.of(hints));
  }

  private Optional<ContentCache> content(Yaml cluster, Path defaultDir) {
    Optional<Path> directory = cluster.text(ClientKey.CONTENT_CACHE_DIR.key).map(dir()::resolve);
    long bytes = ClientKey.CONTENT_CACHE_SIZE.read(cluster, Units::parseSize);
    if (bytes == 0 && directory.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(new ContentCache(directory.orElse(defaultDir), bytes));
    } catch (IllegalArgumentException e) {
      throw ClientKey.CONTENT_CACHE_SIZE.invalid(cluster, "must be at least 64MiB");
    }
  }

  private static Profile.MetadataCacheSettings metadata(Yaml cluster) {
    long bytes = ClientKey.METADATA_CACHE_SIZE.read(cluster, Units::parseSize);
    Duration staleness = ClientKey.METADATA_MAX_STALENESS.read(cluster, Units::parseDuration);
    if (staleness.compareTo(ClientConfig.MAX_METADATA_STALENESS) > 0) {
      throw ClientKey.METADATA_MAX_STALENESS.invalid(
          cluster, "must be at most " + Units.formatDuration(ClientConfig.MAX_METADATA_STALENESS));
    }
    boolean followers = cluster.flag(ClientKey.FOLLOWER_READS.key);
    if ((followers || !staleness.isZero()) && bytes == 0) {
      ClientKey key = followers ? ClientKey.FOLLOWER_READS : ClientKey.METADATA_MAX_STALENESS;
      throw key.invalid(cluster, "requires " + ClientKey.METADATA_CACHE_SIZE.key);
    }
    return new Profile.MetadataCacheSettings(bytes, staleness, followers);
  }

  /// Returns the identities available to a profile, by name without the `@PROFILE` suffix.
  public SortedMap<String, Identity> identities(Yaml yaml, String profile) {
    Yaml section = yaml.section("identities");
    SortedMap<String, Identity> usable = new TreeMap<>();
    Profile.identities(section, dir())
        .forEach((name, identity) -> {
          Optional<String> cluster = section.section(name).text("cluster");
          if (cluster.isEmpty() || cluster.get().equals(profile)) {
            usable.put(name.replaceFirst("@.*$", ""), identity);
          }
        });
    return usable;
  }

  /// Returns all identities, for use with a cluster that is specified by address.
  public Map<String, Identity> allIdentities() {
    return content
        .map(yaml -> Profile.identities(yaml.section("identities"), dir()))
        .orElseGet(TreeMap::new);
  }

  /// Returns the file's YAML text with a profile and an identity added. Drops comments and replaces
  /// the profile's servers; everything else is preserved.
  ///
  /// @param identityDir the directory with the identity's PEM files
  public String renderWith(
      String profile, List<String> servers, String identity, Path identityDir) {
    Map<String, Object> values = new TreeMap<>(content.map(Yaml::values).orElse(Map.of()));
    Map<String, Object> clusters = copy("clusters");
    Map<String, Object> cluster = new TreeMap<>();
    content.ifPresent(yaml -> cluster.putAll(yaml.section("clusters").section(profile).values()));
    cluster.put("servers", new ArrayList<>(servers)); // a restored cluster keeps its name
    cluster.putIfAbsent("identity", identity);
    clusters.put(profile, cluster);
    Map<String, Object> identities = copy("identities");
    String key = identities.containsKey(identity) ? identity + '@' + profile : identity;
    identities.put(
        key,
        new TreeMap<>(
            Map.of(
                "cluster", profile,
                "certificate", identityDir.resolve("certificate.pem").toString(),
                "key", identityDir.resolve("key.pem").toString(),
                "ca", identityDir.resolve("authority.pem").toString())));
    values.putIfAbsent("default", profile);
    values.put("clusters", clusters);
    values.put("identities", identities);
    return Yaml.text(values);
  }

  private Map<String, Object> copy(String section) {
    return new TreeMap<>(content.map(yaml -> yaml.section(section).values()).orElse(Map.of()));
  }

  private Path dir() {
    Path parent = path.toAbsolutePath().getParent();
    return parent == null ? Path.of("/") : parent;
  }
}
