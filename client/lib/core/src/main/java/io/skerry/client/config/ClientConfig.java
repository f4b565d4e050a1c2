package io.skerry.client.config;

import io.skerry.client.auth.IdentityFiles;
import io.skerry.client.auth.Login;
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

/// The connection settings and resource limits of a client. Immutable; start from [#of],
/// [#ofIdentity] or [#ofToken]. The constructor and the `with` methods throw
/// `IllegalArgumentException` for invalid values.
///
/// @param cluster the cluster ID, as in the certificate
/// @param servers metadata servers, as host:port; one reachable server is enough
/// @param tls the client's certificate, private key and CA certificate
/// @param site the client's site, whose replicas are preferred for reads; empty if unknown
/// @param rack the client's rack; empty if unknown
/// @param callTimeout time after which a call without a response fails
/// @param parallelism concurrent range reads per open file, from 1 to 64. If memory allows, a fast
///   stream uses three times as many, plus up to four.
/// @param memoryBytes memory for in-flight data of all open files, at least 4 MiB; idle buffer
///   pools use additional memory
/// @param metadataCacheBytes metadata cache size per namespace in use, at least 1 MiB; 0 disables
///   the cache
/// @param metadataStaleness maximum staleness of metadata reads; zero for linearizable reads. See
///   [#withMetadataStaleness].
/// @param blockCacheBytes memory for caching small random reads, in addition to `memoryBytes`; 0
///   disables the cache
/// @param contentCache the on-disk cache of file data; empty disables it
/// @param leaderHints stores known leaders, so that a new process can avoid a redirect
/// @param login renews the certificate if the client uses an access token or a workload's token
/// @param identityFiles files to watch; a new certificate for the same principal is used within
///   seconds
/// @param followerReads whether a metadata server at the client's site serves linearizable reads
/// @param hardRetries the outage log, if calls retry indefinitely. See [#withHardRetries].
/// @param followsMirrors whether a user's client follows the primaries of mirrored namespaces
/// @param locationFile keeps the mirror partners between processes. See [#withLocationFile].
/// @param progressDirectory see [#withStateDirectory]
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
    Optional<Login> login,
    Optional<IdentityFiles> identityFiles,
    boolean followerReads,
    Optional<Consumer<String>> hardRetries,
    boolean followsMirrors,
    Optional<Path> locationFile,
    Optional<Path> progressDirectory) {
  private static final Duration DEFAULT_CALL_TIMEOUT = Duration.ofSeconds(30);
  private static final int DEFAULT_PARALLELISM = 4;
  private static final long DEFAULT_MEMORY_BYTES = 64L << 20;
  private static final long MEMORY_BYTES_PER_CORE = 32L << 20;
  private static final long MAX_DEFAULT_MEMORY_BYTES = 1L << 30;
  private static final long MIN_MEMORY_BYTES = 4L << 20;
  private static final long MIN_METADATA_CACHE_BYTES = 1L << 20;

  /// Upper limit for `metadataStaleness`: a third of the 60 s within which a revocation must take
  /// effect (P5).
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
              + " must be 0 or at least "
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

  /// Returns the default configuration: no site, a 30 s call timeout, parallelism 4, no caches and
  /// in-memory leader hints. Buffers take 32 MiB per core, up to a sixteenth of the heap, and
  /// between 64 MiB and 1 GiB; with a heap below 192 MiB, they take a quarter of it.
  public static ClientConfig of(String cluster, List<String> servers, MutualTls tls) {
    return new ClientConfig(
        cluster,
        servers,
        tls,
        "",
        "",
        DEFAULT_CALL_TIMEOUT,
        DEFAULT_PARALLELISM,
        memoryBytesFor(Runtime.getRuntime().availableProcessors(), HeapBudget.bytes()),
        0,
        Duration.ZERO,
        0,
        Optional.empty(),
        LeaderHints.inMemory(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty(),
        true,
        Optional.empty(),
        Optional.empty());
  }

  static long memoryBytesFor(int cores, long heapBytes) {
    long scaled = Math.min(cores * MEMORY_BYTES_PER_CORE, heapBytes / 16);
    return heapBytes >= 3 * DEFAULT_MEMORY_BYTES
        ? Math.max(DEFAULT_MEMORY_BYTES, Math.min(scaled, MAX_DEFAULT_MEMORY_BYTES))
        : Math.max(MIN_MEMORY_BYTES, heapBytes / 4);
  }

  /// Returns the default configuration for an access token or a workload's token. Certificates are
  /// renewed automatically.
  public static ClientConfig ofToken(Login login) {
    return of(login.cluster(), login.servers(), login.tls()).withLogin(login);
  }

  /// Returns the default configuration for an identity written by `skerry join`. The cluster ID is
  /// read from the certificate.
  ///
  /// @param dir contains `certificate.pem`, `key.pem` and `authority.pem`
  /// @param servers metadata servers, as host:port
  /// @throws SkerryException UNAUTHENTICATED if a file is missing or invalid
  public static ClientConfig ofIdentity(Path dir, List<String> servers) throws SkerryException {
    try {
      IdentityFiles files = IdentityFiles.in(dir);
      MutualTls tls = files.read();
      PeerIdentity identity =
          PeerIdentity.of(tls.chain().get(0))
              .orElseThrow(() -> new GeneralSecurityException("the certificate has no cluster ID"));
      return of(identity.cluster(), servers, tls).withIdentityFiles(files);
    } catch (GeneralSecurityException e) {
      throw new SkerryException(
          ErrorCode.UNAUTHENTICATED, "", "identity " + dir + ": " + e.getMessage(), e);
    }
  }

  /// Returns a configuration that keeps a proof of the cluster's progress below this directory. If
  /// the servers are later started from older disks, they learn that from this client.
  public ClientConfig withStateDirectory(Path directory) {
    return with(it -> it.progressDirectory = Optional.of(directory.resolve("progress")));
  }

  /// Returns a configuration that reloads the certificate when these files change, and keeps the
  /// mirror partners next to them.
  public ClientConfig withIdentityFiles(IdentityFiles value) {
    return with(it -> it.identityFiles = Optional.of(value)).withLocationFile(value.locations());
  }

  /// Returns a configuration that stores the mirror partners and handovers that the client learns.
  /// Without a file, a process that starts after a failover does not find the new primary. Each
  /// credential needs its own file, which other users must not be able to change.
  public ClientConfig withLocationFile(Path value) {
    return with(it -> it.locationFile = Optional.of(value));
  }

  /// Returns a configuration that stays with its cluster when a mirror changes its primary, as an
  /// administrator's always does.
  public ClientConfig withoutFollowingMirrors() {
    return with(it -> it.followsMirrors = false);
  }

  /// Returns a configuration with the same limits for the cluster of a login.
  public ClientConfig withLogin(Login value) {
    return with(it -> {
      it.cluster = value.cluster();
      it.servers = value.servers();
      it.tls = value.tls();
      it.login = Optional.of(value);
      it.identityFiles = Optional.empty();
      it.leaderHints = LeaderHints.inMemory();
    });
  }

  /// Returns a configuration with these metadata servers, as host:port.
  public ClientConfig withServers(List<String> value) {
    return with(it -> it.servers = value);
  }

  /// Returns a configuration with the client's location.
  ///
  /// @param value `SITE` or `SITE/RACK`, such as `berlin/r7`
  public ClientConfig withSite(String value) {
    int slash = value.indexOf('/');
    return with(it -> {
      it.site = slash < 0 ? value : value.substring(0, slash);
      it.rack = slash < 0 ? "" : value.substring(slash + 1);
    });
  }

  /// Returns a configuration with this call timeout, which must be positive.
  public ClientConfig withCallTimeout(Duration value) {
    return with(it -> it.callTimeout = value);
  }

  /// Returns a configuration whose calls wait indefinitely for unreachable metadata servers and
  /// storage nodes, like a hard NFS mount. Other errors are still reported. Interrupting the thread
  /// or closing the client ends a wait.
  ///
  /// @param log receives one line when calls outlast the call timeout and one when they continue;
  ///   must not block
  public ClientConfig withHardRetries(Consumer<String> log) {
    return with(it -> it.hardRetries = Optional.of(log));
  }

  /// Returns a configuration with this many concurrent range reads per file, from 1 to 64.
  public ClientConfig withParallelism(int value) {
    return with(it -> it.parallelism = value);
  }

  /// Returns a configuration with this much memory for in-flight data, at least 4 MiB.
  public ClientConfig withMemoryBytes(long value) {
    return with(it -> it.memoryBytes = value);
  }

  /// Returns a configuration with this metadata cache size per namespace. Server-granted
  /// delegations keep the cache consistent.
  public ClientConfig withMetadataCacheBytes(long value) {
    return with(it -> it.metadataCacheBytes = value);
  }

  /// Returns a configuration that accepts metadata up to this age, either from the cache without a
  /// delegation or from a follower at the client's site. The client always sees its own changes.
  /// Enable the metadata cache first.
  public ClientConfig withMetadataStaleness(Duration value) {
    return with(it -> it.metadataStaleness = value);
  }

  /// Returns a configuration that caches positional reads of up to 256 KiB in memory. Streams and
  /// larger reads bypass this cache.
  public ClientConfig withBlockCacheBytes(long value) {
    return with(it -> it.blockCacheBytes = value);
  }

  /// Returns a configuration that caches file data on the local disk.
  public ClientConfig withContentCache(ContentCache value) {
    return with(it -> it.contentCache = Optional.of(value));
  }

  /// Returns a configuration with all caches and follower reads disabled.
  public ClientConfig withoutCaches() {
    return with(it -> {
      it.metadataCacheBytes = 0;
      it.metadataStaleness = Duration.ZERO;
      it.followerReads = false;
      it.blockCacheBytes = 0;
      it.contentCache = Optional.empty();
    });
  }

  /// Returns a configuration with this store for leader hints.
  public ClientConfig withLeaderHints(LeaderHints value) {
    return with(it -> it.leaderHints = value);
  }

  /// Returns a configuration in which a metadata server at the client's site, if there is one,
  /// serves stats, listings and opens. Enable the metadata cache first.
  ///
  /// Reads stay linearizable through Raft ReadIndex. This saves leader load and WAN bandwidth, but
  /// not the round trip to the leader. The responses are not cached.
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
        it.followerReads,
        it.hardRetries,
        it.followsMirrors,
        it.locationFile,
        it.progressDirectory);
  }

  /// A mutable copy for the `with` methods.
  private final class Draft {
    private String cluster = cluster();
    private Optional<Path> progressDirectory = progressDirectory();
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
    private Optional<Login> login = login();
    private Optional<IdentityFiles> identityFiles = identityFiles();
    private boolean followerReads = followerReads();
    private Optional<Consumer<String>> hardRetries = hardRetries();
    private boolean followsMirrors = followsMirrors();
    private Optional<Path> locationFile = locationFile();
  }
}
