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

/// One cluster that this user knows: addresses of metadata servers and the identities to use there.
///
/// @param name as `-C` selects it
/// @param site where the client stands, SITE or SITE/RACK; empty: not said
/// @param identity the default one
/// @param metadata how answers about names may be kept
/// @param blockCacheBytes memory for blocks that are read here and there; 0: none
/// @param content where what is read of files is kept; empty: nowhere
/// @param hints file for what may be remembered between commands; empty: nothing is
public record Profile(
    String name,
    List<String> servers,
    Optional<String> site,
    Optional<String> identity,
    Map<String, Identity> identities,
    KeptMetadata metadata,
    long blockCacheBytes,
    Optional<ContentCache> content,
    Optional<Path> hints) {
  /// What a client may do with answers about names.
  ///
  /// @param cacheBytes memory for those that the service lets it keep; 0: none
  /// @param staleness how old they may be even so
  /// @param followerReads whether a server at the own site is asked in any case
  public record KeptMetadata(long cacheBytes, Duration staleness, boolean followerReads) {
    static final KeptMetadata NOTHING = new KeptMetadata(0, Duration.ZERO, false);
  }

  public Profile {
    servers = List.copyOf(servers);
    identities = Map.copyOf(identities);
  }

  /// The same cluster and identities, asked at these servers only: what an earlier command has
  /// learned of others does not count.
  Profile withServers(List<String> some) {
    return new Profile(
        name,
        some,
        site,
        identity,
        identities,
        metadata,
        blockCacheBytes,
        content,
        Optional.empty());
  }

  /// The identity of this name.
  public Identity identityOrFail(Optional<String> asked) {
    String wanted =
        asked
            .or(() -> identity)
            .or(
                () ->
                    identities.size() == 1
                        ? identities.keySet().stream().findFirst()
                        : Optional.empty())
            .orElseThrow(
                () -> new ConfigurationException("which identity? use --as, one of: " + known()));
    Identity found = identities.get(wanted);
    if (found == null) {
      throw new ConfigurationException(
          "no identity \"" + wanted + "\" for cluster " + name + "; known: " + known());
    }
    return found;
  }

  /// How a client connects as this identity, or as the default one.
  public ClientConfig clientConfig(Optional<String> asked) {
    Identity files = identityOrFail(asked);
    MutualTls tls = files.load();
    LeaderHints kept = hints.<LeaderHints>map(LeaderHintFile::new).orElseGet(LeaderHints::inMemory);
    ClientConfig config =
        ClientConfig.of(Identity.cluster(tls), servers, tls)
            .withIdentityFiles(
                new IdentityFiles(files.certificate(), files.key(), files.authority()))
            .withLeaderHints(kept)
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

  private String known() {
    return identities.isEmpty() ? "none" : String.join(", ", new TreeMap<>(identities).keySet());
  }

  /// Reads the mapping `identities` of either kind of file; relative paths start at this folder.
  static SortedMap<String, Identity> identities(Yaml section, Path dir) {
    SortedMap<String, Identity> identities = new TreeMap<>();
    for (String name : section.values().keySet()) {
      Yaml one = section.section(name).onlyKeys(ClientKey.Section.IDENTITY.keys());
      identities.put(
          name,
          new Identity(
              dir.resolve(one.textOrFail("certificate")),
              dir.resolve(one.textOrFail("key")),
              dir.resolve(one.textOrFail("ca"))));
    }
    return identities;
  }
}
