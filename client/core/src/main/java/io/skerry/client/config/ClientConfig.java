package io.skerry.client.config;

import io.skerry.client.auth.IdentityFiles;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.net.HeapBudget;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// How one client reaches its cluster and how much it may use.
///
/// @param cluster id of the cluster, as in the certificate
/// @param servers gRPC addresses of metadata servers, host:port; one that runs is enough to start
/// @param tls certificate, key and authority of the caller
/// @param site where the client stands; copies at the same site are read first; empty: nowhere
/// @param rack where it stands at that site; empty: not known
/// @param callTimeout after which a call that got no answer fails
/// @param parallelism block ranges fetched at once for each open file; a fast stream has three
///   times as many while memory is plenty, and up to four more
/// @param memoryBytes for file contents in flight, over all open files; up to a quarter more stays
///   in idle buffers
/// @param metadataCacheBytes of memory, for each namespace in use, for answers about names,
///   attributes and contents that the service lets this client keep; 0: every question is asked
/// @param metadataStaleness how old an answer may be although somebody else may have changed
///   something since; zero: not at all. It may come from that memory, or from a metadata server at
///   the client's own site that does not lead
/// @param blockCacheBytes of memory, beside memoryBytes, for blocks that were read here and there;
///   0: none are kept
/// @param contentCache keeps what was read of files, for the next time; empty: nothing is kept
/// @param leaderHints remembers leaders between processes, so that the first call goes right
/// @param login renews the certificate of who acts by an access token; empty for everybody else
/// @param identityFiles where the certificate came from: a newer one of the same person that
///   appears there is used within seconds
/// @param followerReads whether a metadata server at the client's site is asked though no age is
///   allowed
public record ClientConfig(
    String cluster,
    List<String> servers,
    MutualTls tls,
    String site,
    String rack,
    Duration callTimeout,
    int parallelism,
    long memoryBytes,
    long metadataCacheBytes,
    Duration metadataStaleness,
    long blockCacheBytes,
    Optional<ContentCache> contentCache,
    LeaderHints leaderHints,
    Optional<TokenLogin> login,
    Optional<IdentityFiles> identityFiles,
    boolean followerReads) {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
  private static final int PARALLELISM = 4;
  private static final long MEMORY_BYTES = 64L << 20;
  private static final long MIN_MEMORY_BYTES = 4L << 20;
  private static final long MIN_METADATA_CACHE_BYTES = 1L << 20;

  /// A third of what a removed right may live on.
  public static final Duration MAX_METADATA_STALENESS = Duration.ofSeconds(20);

  public ClientConfig {
    servers = List.copyOf(servers);
    if (servers.isEmpty()) {
      throw new IllegalArgumentException("no metadata server is configured");
    }
    if (callTimeout.isNegative() || callTimeout.isZero()) {
      throw new IllegalArgumentException("callTimeout " + callTimeout + " is not positive");
    }
    if (parallelism < 1 || parallelism > 64) {
      throw new IllegalArgumentException("parallelism " + parallelism + " is not in 1..64");
    }
    if (memoryBytes < MIN_MEMORY_BYTES) {
      throw new IllegalArgumentException(
          "memoryBytes " + memoryBytes + " is below " + MIN_MEMORY_BYTES);
    }
    if (metadataCacheBytes < 0
        || (metadataCacheBytes > 0 && metadataCacheBytes < MIN_METADATA_CACHE_BYTES)) {
      throw new IllegalArgumentException(
          "metadataCacheBytes "
              + metadataCacheBytes
              + " is neither 0 nor at least "
              + MIN_METADATA_CACHE_BYTES);
    }
    if (blockCacheBytes < 0) {
      throw new IllegalArgumentException("blockCacheBytes " + blockCacheBytes + " is negative");
    }
    if (followerReads && metadataCacheBytes == 0) {
      throw new IllegalArgumentException("followerReads needs metadataCacheBytes");
    }
    if (metadataStaleness.isNegative()
        || metadataStaleness.compareTo(MAX_METADATA_STALENESS) > 0
        || (!metadataStaleness.isZero() && metadataCacheBytes == 0)) {
      throw new IllegalArgumentException(
          "metadataStaleness "
              + metadataStaleness
              + " must be between 0 and "
              + MAX_METADATA_STALENESS
              + ", and needs metadataCacheBytes");
    }
  }

  /// The defaults: no site, 30 s a call, 4 ranges at once, 64 MiB (a quarter of a heap below 192
  /// MiB), nothing kept of metadata or contents, no hints.
  public static ClientConfig of(String cluster, List<String> servers, MutualTls tls) {
    return new ClientConfig(
        cluster,
        servers,
        tls,
        "",
        "",
        CALL_TIMEOUT,
        PARALLELISM,
        memoryBytesFor(HeapBudget.bytes()),
        0,
        Duration.ZERO,
        0,
        Optional.empty(),
        LeaderHints.inMemory(),
        Optional.empty(),
        Optional.empty(),
        false);
  }

  private static long memoryBytesFor(long heapBytes) {
    return heapBytes >= 3 * MEMORY_BYTES ? MEMORY_BYTES : Math.max(MIN_MEMORY_BYTES, heapBytes / 4);
  }

  /// The defaults for a program that acts by an access token. Its certificates are renewed while it
  /// runs.
  public static ClientConfig ofToken(TokenLogin login) {
    return of(login.cluster(), login.servers(), login.tls())
        .with(it -> it.login = Optional.of(login));
  }

  /// The defaults for the identity in a folder: certificate.pem, key.pem and authority.pem, as
  /// joining wrote them. The certificate names the cluster.
  ///
  /// @throws SkerryException if a file is missing or cannot be used, with a message that names it
  public static ClientConfig ofIdentity(Path dir, List<String> servers) throws SkerryException {
    try {
      IdentityFiles files = IdentityFiles.in(dir);
      MutualTls tls = files.read();
      PeerIdentity identity =
          PeerIdentity.of(tls.chain().get(0))
              .orElseThrow(() -> new GeneralSecurityException("the certificate names no cluster"));
      return of(identity.cluster(), servers, tls).withIdentityFiles(files);
    } catch (GeneralSecurityException e) {
      throw new SkerryException(
          ErrorCode.UNAUTHENTICATED, "", "identity " + dir + ": " + e.getMessage(), e);
    }
  }

  /// Goes on with the next certificate of the same person when it appears in these files.
  public ClientConfig withIdentityFiles(IdentityFiles value) {
    return with(it -> it.identityFiles = Optional.of(value));
  }

  /// Asks these metadata servers.
  public ClientConfig withServers(List<String> value) {
    return with(it -> it.servers = value);
  }

  /// Says where the client stands.
  ///
  /// @param value a site, or a site and a rack there: "berlin/r7"
  public ClientConfig withSite(String value) {
    int slash = value.indexOf('/');
    return with(
        it -> {
          it.site = slash < 0 ? value : value.substring(0, slash);
          it.rack = slash < 0 ? "" : value.substring(slash + 1);
        });
  }

  public ClientConfig withCallTimeout(Duration value) {
    return with(it -> it.callTimeout = value);
  }

  public ClientConfig withParallelism(int value) {
    return with(it -> it.parallelism = value);
  }

  public ClientConfig withMemoryBytes(long value) {
    return with(it -> it.memoryBytes = value);
  }

  /// Keeps answers about names, attributes and contents in memory where the service allows it.
  public ClientConfig withMetadataCacheBytes(long value) {
    return with(it -> it.metadataCacheBytes = value);
  }

  /// Takes answers of at most this age, from that memory even where the service does not vouch for
  /// them, and from a metadata server at the client's own site though the leader is elsewhere. What
  /// this client has changed itself it sees at once.
  public ClientConfig withMetadataStaleness(Duration value) {
    return with(it -> it.metadataStaleness = value);
  }

  /// Keeps blocks in memory that are read by position, up to 256 KiB at a place, for programs that
  /// come back to the same places. Streams and long reads pass it by.
  public ClientConfig withBlockCacheBytes(long value) {
    return with(it -> it.blockCacheBytes = value);
  }

  /// Keeps what is read of files on this machine, so that it need not come over the network again.
  public ClientConfig withContentCache(ContentCache value) {
    return with(it -> it.contentCache = Optional.of(value));
  }

  /// Keeps neither answers nor contents, in memory or on disk, and asks leaders only.
  public ClientConfig withoutCaches() {
    return with(
        it -> {
          it.metadataCacheBytes = 0;
          it.metadataStaleness = Duration.ZERO;
          it.followerReads = false;
          it.blockCacheBytes = 0;
          it.contentCache = Optional.empty();
        });
  }

  public ClientConfig withLeaderHints(LeaderHints value) {
    return with(it -> it.leaderHints = value);
  }

  /// Has stats, listings and opens answered by a metadata server at the client's own site, as new
  /// as the leader's: that server asks the leader how far its log is, and waits until it has as
  /// much. It spares the leader the work and the long line the answer, not the round trip; such
  /// answers are not kept in memory. Without a site, or a server there, the leader is asked.
  public ClientConfig withFollowerReads(boolean value) {
    return with(it -> it.followerReads = value);
  }

  private ClientConfig with(Consumer<Draft> change) {
    Draft it = new Draft();
    change.accept(it);
    return new ClientConfig(
        it.cluster,
        it.servers,
        it.tls,
        it.site,
        it.rack,
        it.callTimeout,
        it.parallelism,
        it.memoryBytes,
        it.metadataCacheBytes,
        it.metadataStaleness,
        it.blockCacheBytes,
        it.contentCache,
        it.leaderHints,
        it.login,
        it.identityFiles,
        it.followerReads);
  }

  /// The same values while some are changed.
  private final class Draft {
    private String cluster = cluster();
    private List<String> servers = servers();
    private MutualTls tls = tls();
    private String site = site();
    private String rack = rack();
    private Duration callTimeout = callTimeout();
    private int parallelism = parallelism();
    private long memoryBytes = memoryBytes();
    private long metadataCacheBytes = metadataCacheBytes();
    private Duration metadataStaleness = metadataStaleness();
    private long blockCacheBytes = blockCacheBytes();
    private Optional<ContentCache> contentCache = contentCache();
    private LeaderHints leaderHints = leaderHints();
    private Optional<TokenLogin> login = login();
    private Optional<IdentityFiles> identityFiles = identityFiles();
    private boolean followerReads = followerReads();
  }
}
