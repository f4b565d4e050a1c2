package io.skerry.client.config;

import java.util.Arrays;
import java.util.function.Function;

/// The keys of the client configuration file, for validation and for the reference page.
public enum ClientKey {
  DEFAULT(
      Section.TOP,
      "default",
      "string",
      "",
      "Profile to use when none is named. Not needed if there is only one."),
  CLUSTERS(Section.TOP, "clusters", "mapping", "", "Cluster profiles by name."),
  IDENTITIES(
      Section.TOP,
      "identities",
      "mapping",
      "",
      "Identities by NAME, or by NAME@PROFILE if several clusters use the same name."),
  NOTIFICATIONS(
      Section.TOP,
      "notifications",
      "boolean",
      "true",
      "Whether the sync daemon shows desktop notifications."),
  SERVERS(
      Section.CLUSTER,
      "servers",
      "list of host:port",
      "",
      "Metadata servers to contact first. Required."),
  SITE(
      Section.CLUSTER,
      "site",
      "string",
      "",
      "Location of this client, as SITE or SITE/RACK. Reads prefer nearby replicas."),
  IDENTITY(
      Section.CLUSTER,
      "identity",
      "string",
      "",
      "Identity to use when none is named. Not needed if there is only one."),
  METADATA_CACHE_SIZE(
      Section.CLUSTER,
      "metadataCacheSize",
      "size",
      "0",
      "Memory for the metadata cache; 0 disables it."),
  METADATA_MAX_STALENESS(
      Section.CLUSTER,
      "metadataMaxStaleness",
      "duration",
      "0s",
      "How stale cached metadata may be, up to 20s. Requires metadataCacheSize."),
  FOLLOWER_READS(
      Section.CLUSTER,
      "followerReads",
      "boolean",
      "false",
      "Whether a metadata server at the client's site serves reads, with the same"
          + " consistency as the leader. Requires metadataCacheSize."),
  BLOCK_CACHE_SIZE(
      Section.CLUSTER,
      "blockCacheSize",
      "size",
      "0",
      "Memory for caching small random reads; 0 disables the cache."),
  CONTENT_CACHE_SIZE(
      Section.CLUSTER,
      "contentCacheSize",
      "size",
      "0",
      "Local disk space for caching file contents, at least 64MiB; 0 disables the cache."),
  CONTENT_CACHE_DIR(
      Section.CLUSTER,
      "contentCacheDir",
      "path",
      "",
      "Directory of the content cache. If unset, content in the user's cache directory,"
          + " which on Linux is ~/.cache/skerry."),
  CLUSTER(
      Section.IDENTITY,
      "cluster",
      "string",
      "",
      "Profile that this identity belongs to. If unset, all profiles may use it."),
  CERTIFICATE(Section.IDENTITY, "certificate", "path", "", "PEM certificate chain. Required."),
  KEY(Section.IDENTITY, "key", "path", "", "PEM private key. Required."),
  CA(
      Section.IDENTITY,
      "ca",
      "path",
      "",
      "PEM certificate of the cluster's certificate authority. Required.");

  /// Where a key occurs: at the top level, in an entry of `clusters` or in one of `identities`.
  public enum Section {
    TOP,
    CLUSTER,
    IDENTITY;

    String[] keys() {
      return Arrays.stream(ClientKey.values())
          .filter(entry -> entry.section == this)
          .map(entry -> entry.key)
          .toArray(String[]::new);
    }
  }

  public final Section section;
  public final String key;
  public final String type;

  /// In the syntax of the file; empty if there is no default.
  public final String defaultValue;

  public final String description;

  ClientKey(Section section, String key, String type, String defaultValue, String description) {
    this.section = section;
    this.key = key;
    this.type = type;
    this.defaultValue = defaultValue;
    this.description = description;
  }

  /// Parses this key's value in a mapping, or its default.
  <T> T read(Yaml mapping, Function<String, T> parser) {
    try {
      return parser.apply(mapping.text(key).orElse(defaultValue));
    } catch (IllegalArgumentException e) {
      throw invalid(mapping, String.valueOf(e.getMessage()));
    }
  }

  ConfigurationException invalid(Yaml mapping, String problem) {
    return new ConfigurationException(mapping.location() + ": " + key + ": " + problem);
  }
}
