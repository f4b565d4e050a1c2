package io.skerry.client.config;

import io.skerry.client.auth.IdentityFiles;
import io.skerry.transport.security.MutualTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The configured servers, identities and cache settings for one cluster.
///
/// @param name the name that `-C` selects
/// @param servers metadata servers, as host:port
/// @param site the client's location, as `SITE` or `SITE/RACK`
/// @param identity name of the default identity
/// @param identities available identities by name
/// @param metadata metadata cache settings
/// @param blockCacheBytes memory for caching small random reads; 0 disables the cache
/// @param content on-disk cache settings; empty disables the cache
/// @param hints the leader hint file; empty if hints are not persisted
public record Profile(
    String name,
    List<String> servers,
    Optional<String> site,
    Optional<String> identity,
    Map<String, Identity> identities,
    MetadataCacheSettings metadata,
    long blockCacheBytes,
    Optional<ContentCache> content,
    Optional<Path> hints) {
  /// Metadata cache settings; see [ClientConfig].
  ///
  /// @param cacheBytes cache size per namespace; 0 disables the cache
  /// @param staleness maximum staleness of metadata reads
  /// @param followerReads whether a server at the client's site serves linearizable reads
  public record MetadataCacheSettings(long cacheBytes, Duration staleness, boolean followerReads) {
    static final MetadataCacheSettings DISABLED =
        new MetadataCacheSettings(0, Duration.ZERO, false);
  }

  public Profile {
    servers = List.copyOf(servers);
    identities = Map.copyOf(identities);
  }

  /// Returns a profile that uses only these servers and ignores persisted hints.
  Profile withServers(List<String> addresses) {
    return new Profile(
        name,
        addresses,
        site,
        identity,
        identities,
        metadata,
        blockCacheBytes,
        content,
        Optional.empty());
  }

  /// Returns the requested identity, or else the default or only one.
  ///
  /// @throws ConfigurationException if the identity is unknown or the choice is ambiguous
  public Identity identityOrFail(Optional<String> requested) {
    String identityName =
        requested
            .or(() -> identity)
            .or(() ->
                identities.size() == 1
                    ? identities.keySet().stream().findFirst()
                    : Optional.empty())
            .orElseThrow(() ->
                new ConfigurationException(
                    "no default identity; use --as with one of: " + identityNames()));
    Identity found = identities.get(identityName);
    if (found == null) {
      throw new ConfigurationException(
          "no identity \""
              + identityName
              + "\" for cluster "
              + name
              + "; available: "
              + identityNames());
    }
    return found;
  }

  /// Returns the client configuration for the requested or default identity.
  ///
  /// @throws ConfigurationException if the identity cannot be selected or loaded
  public ClientConfig clientConfig(Optional<String> requested) {
    Identity files = identityOrFail(requested);
    MutualTls tls = files.load();
    LeaderHints leaderHints =
        hints.<LeaderHints>map(LeaderHintFile::new).orElseGet(LeaderHints::inMemory);
    ClientConfig config =
        ClientConfig.of(Identity.cluster(tls), servers, tls)
            .withIdentityFiles(new IdentityFiles(files.certificate(), files.key(), files.ca()))
            .withLeaderHints(leaderHints)
            .withBlockCacheBytes(blockCacheBytes)
            .withMetadataCacheBytes(metadata.cacheBytes())
            .withMetadataStaleness(metadata.staleness())
            .withFollowerReads(metadata.followerReads());
    config = content.map(config::withContentCache).orElse(config);
    return site.map(config::withSite).orElse(config);
  }

  /// Returns the configured metadata servers and those discovered since, as host:port.
  public List<String> knownServers() {
    Stream<String> discovered =
        hints.stream().flatMap(file -> new LeaderHintFile(file).servers().addresses().stream());
    return Stream.concat(servers.stream(), discovered).distinct().toList();
  }

  private String identityNames() {
    return identities.isEmpty() ? "none" : String.join(", ", new TreeMap<>(identities).keySet());
  }

  /// Parses the `identities` mapping of a client or local cluster file. Paths are relative to
  /// `dir`.
  static SortedMap<String, Identity> identities(Yaml section, Path dir) {
    SortedMap<String, Identity> identities = new TreeMap<>();
    for (String name : section.values().keySet()) {
      Yaml entry = section.section(name).onlyKeys(ClientKey.Section.IDENTITY.keys());
      identities.put(
          name,
          new Identity(
              dir.resolve(entry.textOrFail("certificate")),
              dir.resolve(entry.textOrFail("key")),
              dir.resolve(entry.textOrFail("ca"))));
    }
    return identities;
  }
}
