package io.skerry.client.internal;

import io.skerry.client.FileSystem;
import io.skerry.client.IdentityRenewer;
import io.skerry.client.Skerry;
import io.skerry.client.SkerryProvider;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.Diagnostics;
import io.skerry.client.auth.Login;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.LeaderHints;
import io.skerry.client.internal.admin.AdminCalls;
import io.skerry.client.internal.admin.Diagnoser;
import io.skerry.client.internal.blockcache.DiskBlockCache;
import io.skerry.client.internal.blockcache.MemoryBlockCache;
import io.skerry.client.internal.buffer.MemoryBudget;
import io.skerry.client.internal.cache.Delegations;
import io.skerry.client.internal.content.ContentCalls;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.content.OpenFileLeaseRenewer;
import io.skerry.client.internal.content.PreallocatedFiles;
import io.skerry.client.internal.content.UnusedAllocationReleaser;
import io.skerry.client.internal.follow.FollowingClient;
import io.skerry.client.internal.follow.SiteConnection;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.rpc.CaRotationFollower;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.ProgressWitness;
import io.skerry.client.internal.rpc.RouteGuard;
import io.skerry.client.internal.session.Sessions;
import io.skerry.client.internal.storage.StorageNodeTracker;
import io.skerry.client.internal.time.SharedThreads;
import io.skerry.client.internal.transport.CertificateRenewal;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.client.stats.ContentCacheStatistics;
import io.skerry.client.stats.MetadataCacheStatistics;
import io.skerry.client.stats.TransferStatistics;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import io.skerry.transport.marshal.ArrayPool;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/// Creates, owns and closes the components of one client.
public final class ClusterConnection implements SiteConnection {
  /// Spares short commands the second connection that a renewal needs.
  private static final Duration RENEWAL_DELAY = Duration.ofSeconds(5);

  private final ClientConfig config;
  private final ChannelPool channels;
  private final Optional<Login> login;
  private final Optional<CaRotationFollower> identity;
  private final Optional<CertificateRenewal> renewal;
  private final Optional<IdentityRenewer> renewer;
  private final Optional<DiskBlockCache> diskCache;
  private final Sessions sessions;
  private final Optional<ProgressWitness> witness;
  private final Optional<Delegations> delegations;
  private final OpenFileLeaseRenewer openFiles;
  private final StorageNodeTracker nodes;
  private final UnusedAllocationReleaser allocationReleaser;
  private final FileSystem files;
  private final ClusterAdmin cluster;
  private final MetadataCalls calls;
  private final DataContext data;

  /// For the clients of which this one is the parent.
  private final SharedThreads childThreads = SharedThreads.create();

  /// The client whose threads and memory this one shares: that of a gateway for one of its keys, or
  /// that of a user's home for a mirror partner.
  private record Parent(ClusterConnection client, Supplier<MutualTls> certificates) {}

  private ClusterConnection(ClientConfig config, Optional<Parent> parent) {
    this.config = config;
    diskCache = config.contentCache().map(DiskBlockCache::open);
    channels =
        parent
            .map(it -> new ChannelPool(config.tls(), it.client().channels))
            .orElseGet(() -> new ChannelPool(config.tls()));
    Optional<SharedThreads> threads = parent.map(it -> it.client().childThreads);
    login = config.login();
    identity = identity(config, channels);
    renewal =
        certificates(login, identity, parent)
            .map(source -> new CertificateRenewal(channels, source, threads));
    MetadataRouter router =
        new MetadataRouter(
            channels,
            config.servers(),
            config.leaderHints(),
            config.callTimeout(),
            renewal,
            config.hardRetries());
    boolean cacheEnabled = config.metadataCacheBytes() > 0;
    sessions = new Sessions(router, cacheEnabled, threads);
    delegations =
        cacheEnabled ? Optional.of(new Delegations(config, router, sessions)) : Optional.empty();
    nodes = new StorageNodeTracker(channels, config.site(), config.rack());
    calls = new MetadataCalls(router, sessions, delegations);
    witness =
        config
            .progressDirectory()
            .map(it -> new ProgressWitness(router, it.resolve(config.cluster())));
    cluster = new AdminCalls(calls, witness);
    allocationReleaser = new UnusedAllocationReleaser(calls);
    ContentCalls content = new ContentCalls(calls, allocationReleaser, config.site());
    openFiles = new OpenFileLeaseRenewer(content, threads);
    router.setHandleSource(openFiles::newestHandle);
    data = dataContext(config, content, parent.map(it -> it.client().data));
    files = new RemoteFileSystem(calls, cluster, data, this::gatewayCertificates, config.cluster());
    renewer =
        identity.map(
            it -> IdentityRenewer.startFallback(config, RENEWAL_DELAY, ClusterConnection::warn));
  }

  private static void warn(String message) {
    System.getLogger(IdentityRenewer.class.getName()).log(System.Logger.Level.WARNING, message);
  }

  private DataContext dataContext(
      ClientConfig config, ContentCalls content, Optional<DataContext> shared) {
    long bytes = config.memoryBytes();
    return new DataContext(
        content,
        openFiles,
        new PreallocatedFiles(content, allocationReleaser),
        allocationReleaser,
        nodes,
        shared.map(DataContext::budget).orElseGet(() -> new MemoryBudget(bytes)),
        shared.map(DataContext::frames).orElseGet(() -> new ArrayPool(bytes / 4)),
        shared.map(DataContext::ranges).orElseGet(() -> new ArrayPool(bytes / 8)),
        diskCache,
        MemoryBlockCache.of(config.blockCacheBytes()),
        config.parallelism(),
        config.callTimeout(),
        calls.router().outages());
  }

  private GatewayCertificates gatewayCertificates() {
    return new GatewayCertificates(
        channels,
        certificates -> {
          ClientConfig forKey =
              ClientConfig.of(config.cluster(), calls.router().servers(), certificates.get())
                  .withoutCaches()
                  .withSite(config.site())
                  .withCallTimeout(config.callTimeout())
                  .withParallelism(config.parallelism())
                  .withLeaderHints(
                      isLink(certificates.get()) ? LeaderHints.inMemory() : config.leaderHints());
          return new ClusterConnection(forKey, Optional.of(new Parent(this, certificates)));
        });
  }

  /// The client of a share link uses a made-up namespace name, which must not enter shared hints.
  private static boolean isLink(MutualTls tls) {
    return PeerIdentity.credential(tls.chain().get(0))
        .filter(it -> it.kind() == CredentialKind.LINK)
        .isPresent();
  }

  private static Optional<CaRotationFollower> identity(ClientConfig config, ChannelPool channels) {
    return config
        .identityFiles()
        .filter(files -> config.login().isEmpty())
        .map(files ->
            new CaRotationFollower(
                channels,
                new MetadataRouter(
                    channels,
                    config.servers(),
                    config.leaderHints(),
                    config.callTimeout(),
                    Optional.empty()),
                files));
  }

  private static Optional<Supplier<MutualTls>> certificates(
      Optional<Login> login, Optional<CaRotationFollower> identity, Optional<Parent> parent) {
    if (parent.isPresent()) {
      return parent.map(Parent::certificates);
    }
    return login.isPresent()
        ? Optional.of(login.get()::renewIfDue)
        : identity.map(it -> it::refresh);
  }

  @Override
  public FileSystem files() {
    return files;
  }

  @Override
  public ClusterAdmin cluster() {
    return cluster;
  }

  @Override
  public Diagnostics diagnostics() {
    return new Diagnoser(cluster, files);
  }

  @Override
  public Instant credentialsExpireAt() {
    return login
        .map(Login::expiresAt)
        .orElseGet(() -> channels.tls().chain().get(0).getNotAfter().toInstant());
  }

  @Override
  public boolean renewCertificateIfDue() throws IOException {
    return IdentityRenewer.renewIfDue(config);
  }

  @Override
  public boolean isWaitingForCluster() {
    return data.outages().hasOverdueCalls();
  }

  @Override
  public TransferStatistics statistics() {
    return nodes.statistics();
  }

  @Override
  public MetadataCacheStatistics metadataCache() {
    return delegations
        .map(Delegations::statistics)
        .orElseGet(() -> new MetadataCacheStatistics(0, 0, 0, 0));
  }

  @Override
  public ContentCacheStatistics contentCache() {
    return diskCache
        .map(DiskBlockCache::statistics)
        .orElseGet(() -> new ContentCacheStatistics(0, 0, Optional.empty()));
  }

  @Override
  public void close() {
    // A short-lived client closes before its first poll.
    identity.filter(CaRotationFollower::isBehind).ifPresent(CaRotationFollower::refresh);
    // After a change, this client may be the only witness of it.
    witness.ifPresent(
        sessions.isEmpty() ? ProgressWitness::exchangeIfDue : ProgressWitness::exchange);
    witness.ifPresent(ProgressWitness::close);
    renewer.ifPresent(IdentityRenewer::close);
    renewal.ifPresent(CertificateRenewal::close);
    openFiles.close();
    allocationReleaser.close();
    delegations.ifPresent(Delegations::close);
    sessions.close();
    childThreads.close();
    channels.close();
    diskCache.ifPresent(DiskBlockCache::close);
  }

  @Override
  public SiteConnection connect(Login partner, RouteGuard guard) {
    var parent = Optional.of(new Parent(this, partner::renewIfDue));
    return new ClusterConnection(config.withLogin(partner), parent).guardedBy(guard);
  }

  private ClusterConnection guardedBy(RouteGuard guard) {
    calls.router().setGuard(guard);
    return this;
  }

  @Override
  public ChannelPool channels() {
    return channels;
  }

  @Override
  public MetadataRouter router() {
    return calls.router();
  }

  @Override
  public Runnable abandon(String namespace) {
    Runnable endSession = sessions.abandon(namespace);
    Optional<Runnable> release = delegations.map(it -> it.abandon(namespace));
    return () -> {
      release.ifPresent(Runnable::run);
      endSession.run();
    };
  }

  public MetadataCalls calls() {
    return calls;
  }

  public DataContext data() {
    return data;
  }

  /// Registered in `META-INF/services`.
  public static final class Provider implements SkerryProvider {
    @Override
    public Skerry connect(ClientConfig config) {
      var home = new ClusterConnection(config, Optional.empty());
      boolean user =
          PeerIdentity.of(config.tls().chain().get(0))
              .filter(it -> it.role() == Role.USER)
              .isPresent();
      return user && config.followsMirrors() ? new FollowingClient(config, home::guardedBy) : home;
    }
  }
}
