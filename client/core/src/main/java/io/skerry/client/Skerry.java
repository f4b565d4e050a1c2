package io.skerry.client;

import io.skerry.client.data.BatchWriters;
import io.skerry.client.data.BlockCache;
import io.skerry.client.data.BlockMemory;
import io.skerry.client.data.ContentCalls;
import io.skerry.client.data.DataContext;
import io.skerry.client.data.Leftovers;
import io.skerry.client.data.MemoryBudget;
import io.skerry.client.data.OpenFiles;
import io.skerry.client.data.PreparedFiles;
import io.skerry.client.data.StorageNodes;
import io.skerry.client.data.TaskSteps;
import io.skerry.client.metadata.AdminCalls;
import io.skerry.client.metadata.BackupCalls;
import io.skerry.client.metadata.Delegations;
import io.skerry.client.metadata.KeyCalls;
import io.skerry.client.metadata.MetadataCalls;
import io.skerry.client.metadata.MetadataRouter;
import io.skerry.client.metadata.Sessions;
import io.skerry.client.metadata.TaskCalls;
import io.skerry.client.transport.CertificateRenewal;
import io.skerry.client.transport.Channels;
import io.skerry.transport.marshal.ArrayPool;
import io.skerry.transport.security.MutualTls;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/// A connection to one cluster: one set of channels and sessions, shared by everything that is got
/// from it. Close it when done; files that are still open then fail.
public final class Skerry implements AutoCloseable {
  private final Channels channels;
  private final Optional<TokenLogin> login;
  private final Optional<CertificateRenewal> renewal;
  private final Optional<BlockCache> kept;
  private final Sessions sessions;
  private final Optional<Delegations> delegations;
  private final OpenFiles openFiles;
  private final StorageNodes nodes;
  private final Leftovers leftovers;
  private final FileSystem files;
  private final ClusterAdmin cluster;
  private final WorkerTasks tasks;

  private Skerry(ClientConfig config) {
    kept = config.contentCache().map(BlockCache::open);
    channels = new Channels(config.tls());
    login = config.login();
    renewal = certificates(config).map(present -> new CertificateRenewal(channels, present));
    MetadataRouter router =
        new MetadataRouter(
            channels, config.servers(), config.leaderHints(), config.callTimeout(), renewal);
    boolean keeps = config.metadataCacheBytes() > 0;
    sessions = new Sessions(router, keeps);
    delegations = keeps ? Optional.of(new Delegations(config, router, sessions)) : Optional.empty();
    nodes = new StorageNodes(channels, config.site(), config.rack());
    MetadataCalls calls = new MetadataCalls(router, sessions, delegations);
    AdminCalls admin = new AdminCalls(calls);
    leftovers = new Leftovers(calls);
    ContentCalls content = new ContentCalls(calls, leftovers);
    openFiles = new OpenFiles(content);
    DataContext data =
        new DataContext(
            content,
            openFiles,
            new PreparedFiles(content, leftovers),
            leftovers,
            new BatchWriters(config.memoryBytes()),
            nodes,
            new MemoryBudget(config.memoryBytes()),
            new ArrayPool(config.memoryBytes() / 4),
            new ArrayPool(config.memoryBytes() / 8),
            kept,
            BlockMemory.of(config.blockCacheBytes()),
            config.parallelism(),
            config.callTimeout());
    files = new FileSystem(calls, admin, data);
    cluster = new ClusterAdmin(admin, new BackupCalls(calls), new KeyCalls(calls));
    tasks = new WorkerTasks(new TaskSteps(new TaskCalls(router, sessions), data));
  }

  private static Optional<Supplier<MutualTls>> certificates(ClientConfig config) {
    if (config.login().isPresent()) {
      return Optional.of(config.login().get()::renewed);
    }
    return config.identityFiles().map(files -> new JoinedAgain(files, config.tls())::look);
  }

  /// Takes note of the cluster; the first call connects.
  ///
  /// @throws IllegalArgumentException if the directory for contents cannot be used
  public static Skerry connect(ClientConfig config) {
    return new Skerry(config);
  }

  public FileSystem files() {
    return files;
  }

  public ClusterAdmin cluster() {
    return cluster;
  }

  /// When this client is shut out: the end of its access token, or of its certificate unless its
  /// user joins again before.
  public Instant accessEnds() {
    return login
        .map(TokenLogin::ends)
        .orElseGet(() -> channels.tls().chain().get(0).getNotAfter().toInstant());
  }

  /// What the cluster's own workers do.
  public WorkerTasks tasks() {
    return tasks;
  }

  /// File contents moved so far, by storage node.
  public TransferStatistics statistics() {
    return nodes.statistics();
  }

  /// Questions about names, attributes and contents, by where their answers came from.
  public MetadataCacheStatistics metadataCache() {
    return delegations
        .map(Delegations::counts)
        .map(
            counts ->
                new MetadataCacheStatistics(
                    counts.hits(), counts.misses(), counts.nearby(), counts.recalls()))
        .orElseGet(() -> new MetadataCacheStatistics(0, 0, 0, 0));
  }

  /// What came from this machine instead of storage nodes.
  public ContentCacheStatistics contentCache() {
    return kept.map(BlockCache::statistics).orElse(ContentCacheStatistics.NOTHING);
  }

  /// Lets somebody keep answers that {@link KeptStatus} allows to keep; there is one at most.
  public void keeper(AnswerKeeper keeper) {
    delegations.ifPresent(kept -> kept.keeper(keeper));
  }

  /// Ends the sessions and the connections, within about two seconds.
  @Override
  public void close() {
    renewal.ifPresent(CertificateRenewal::close);
    openFiles.close();
    leftovers.close();
    delegations.ifPresent(Delegations::close);
    sessions.close();
    channels.close();
    kept.ifPresent(BlockCache::close);
  }
}
