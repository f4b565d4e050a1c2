package io.skerry.standalone;

import io.skerry.daemon.config.ConfigException;
import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.config.WorkerConfig;
import io.skerry.daemon.runtime.Daemon;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.raft.NodeTuning;
import io.skerry.metadata.server.MetadataServer;
import io.skerry.proto.health.DataProtection;
import io.skerry.proto.health.RefusalCode;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.ServerRole;
import io.skerry.provision.local.LocalGateway;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalNode;
import io.skerry.provision.local.StandaloneDirectory;
import io.skerry.storage.server.StorageServer;
import io.skerry.worker.WorkerServer;
import java.io.IOException;
import java.time.Clock;
import java.time.InstantSource;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A metadata server, a storage node, a worker and an S3 gateway in one JVM. They are the same
/// servers as in a cluster and communicate over mutual TLS. A node that was removed from the
/// cluster is skipped.
public final class StandaloneServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StandaloneServer.class);

  private final StandaloneDirectory directory;
  private final LocalLayout layout;
  private final Consumer<String> onFailure;

  /// Newest first, which is the order in which they stop.
  private final Deque<AutoCloseable> running = new ConcurrentLinkedDeque<>();

  private volatile List<EmbeddedGateway> gateways = List.of();

  /// Locks the cluster's directory and initializes it if it is new.
  ///
  /// @param onFailure called on a new thread with the reason if a node cannot continue; should
  ///   close this server
  /// @throws ProvisionException if the directory cannot be used
  public StandaloneServer(
      LocalLayout layout, StandaloneDirectory.Options options, Consumer<String> onFailure)
      throws IOException {
    NodeTuning.prepareProcess();
    this.directory =
        StandaloneDirectory.open(layout, options, io.skerry.metadata.server.Main::createCluster);
    this.layout = layout;
    this.onFailure = onFailure;
    running.push(directory);
  }

  /// Starts all nodes and returns when the cluster has admitted them.
  ///
  /// @throws ProvisionException if a node refuses to start; the caller must still close this server
  public void start() throws IOException {
    start(/* loopbackTls= */ true);
  }

  /// @param loopbackTls false overrides `tls.loopback` of the S3 gateway and the console
  void start(boolean loopbackTls) throws IOException {
    gateways = configureGateways(loopbackTls);
    startNode(metadataNode());
    // Only a new gateway delays readiness, because keys are printed with its registered endpoint.
    List<EmbeddedGateway> first = new LocalGateway(layout).hasIdentity() ? List.of() : gateways;
    directory.startNodes(node -> {
      if (node.role() == ServerRole.STORAGE) { // the cluster can now issue identities
        first.forEach(EmbeddedGateway::start);
      }
      startNode(node);
    });
    if (running.size() == 1) {
      throw ProvisionException.refusal(
          RefusalCode.NODE_REMOVED,
          "all nodes in " + layout.dir() + " were removed from the cluster");
    }
    first.forEach(EmbeddedGateway::awaitStart);
    directory.markReady();
    if (first.isEmpty()) {
      gateways.forEach(EmbeddedGateway::start);
    }
  }

  private List<EmbeddedGateway> configureGateways(boolean loopbackTls) throws IOException {
    try {
      return EmbeddedGateway.configure(new LocalGateway(layout), loopbackTls);
    } catch (ConfigException e) {
      throw ProvisionException.of(Daemon.describe(e));
    }
  }

  /// Returns the lines for the S3 gateway and the console, unless disabled, with the URL or the
  /// reason why there is none. Waits briefly for them to start.
  public List<String> gatewayStatus() {
    return gateways.stream().flatMap(it -> it.awaitStart().lines()).toList();
  }

  public LocalNode metadataNode() {
    return directory.node(ServerRole.METADATA);
  }

  /// Returns what would be lost with the cluster, unless the metadata server is not running.
  public Optional<DataProtection> protection() {
    return running.stream()
        .filter(MetadataServer.class::isInstance)
        .map(server -> ((MetadataServer) server).protection())
        .findFirst();
  }

  private void startNode(LocalNode node) throws IOException {
    if (layout.isRemoved(node.name())) {
      LOG.info("{} was removed from the cluster and is not started", node.name());
      return;
    }
    try {
      switch (node.role()) {
        case METADATA -> startMetadata(node);
        case STORAGE -> startStorage(node);
        case WORKER -> {
          WorkerServer worker =
              WorkerServer.start(WorkerConfig.read(layout.config(node)), Clock.systemUTC());
          running.push(worker);
          worker.awaitReady();
        }
      }
    } catch (ConfigException | StartRefusedException e) {
      if (!(e instanceof StartRefusedException refusal
          && refusal.code() == RefusalCode.NODE_REMOVED)) {
        throw ProvisionException.of(node.name() + ": " + Daemon.describe(e));
      }
      layout.markRemoved(node.name());
      stopRemoved(node, running.getFirst());
    }
  }

  private void startMetadata(LocalNode node) throws StartRefusedException {
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    MetadataServer server =
        MetadataServer.start(
            MetadataConfig.read(layout.config(node)), InstantSource.system(), failure::complete);
    running.push(server);
    if (!layout.readOrFail().demo()) {
      server.whenRestoreIsFinalized(this::endRehearsal);
    }
    Thread.ofPlatform()
        .daemon()
        .name("metadata-monitor")
        .start(() -> {
          Throwable cause = failure.join();
          if (layout.isRemoved(node.name())) {
            stopRemoved(node, server);
          } else {
            LOG.error("the metadata server has failed", cause);
            onFailure.accept(node.name() + ": " + Daemon.describe(cause));
          }
        });
  }

  /// A finalized restore has taken the place of the original.
  private void endRehearsal() {
    try {
      layout.setDisposable(false);
    } catch (IOException e) {
      LOG.warn("cannot protect the directory from skerry dev wipe", e);
    }
  }

  private void startStorage(LocalNode node) throws StartRefusedException {
    StorageServer server = StorageServer.start(layout.config(node));
    running.push(server);
    server.awaitReady();
    Thread.ofPlatform()
        .daemon()
        .name("storage-monitor")
        .start(() -> onFailure.accept(node.name() + ": " + server.awaitFailure()));
  }

  private void stopRemoved(LocalNode node, AutoCloseable server) {
    LOG.info("{} was removed from the cluster; the other nodes keep running", node.name());
    if (running.remove(server)) {
      stop(server);
    }
  }

  /// Stops all nodes and unlocks the directory. May be called from any thread.
  @Override
  public void close() {
    gateways.forEach(StandaloneServer::stop);
    for (AutoCloseable next = running.poll(); next != null; next = running.poll()) {
      stop(next);
    }
  }

  private static void stop(AutoCloseable part) {
    try {
      part.close();
    } catch (Exception e) {
      LOG.warn("shutdown failed", e);
    }
  }
}
