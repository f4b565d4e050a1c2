package io.skerry.worker;

import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.daemon.config.Machine;
import io.skerry.daemon.config.WorkerConfig;
import io.skerry.daemon.config.WorkerResources;
import io.skerry.daemon.heartbeat.HeartbeatSource;
import io.skerry.daemon.heartbeat.NodeProfile;
import io.skerry.daemon.heartbeat.PersistedServerList;
import io.skerry.daemon.runtime.Daemon;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.daemon.runtime.StatusPort;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.daemon.tls.ServerCredentials;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Role;
import io.skerry.store.StoreRegistry;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.worker.heartbeat.WorkerMembership;
import io.skerry.worker.task.WorkerTasks;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running worker. Creates its components and owns their lifecycle.
public final class WorkerServer implements Daemon.Server {
  private static final Logger log = LoggerFactory.getLogger(WorkerServer.class);

  private final WorkerConfig config;
  private final WorkerMembership membership;
  private final TaskRunner runner;
  private final StatusPort status;
  private final ServerMetrics metrics;

  /// @param clients one for each concurrent task, because a task that fails ends its client's
  ///   session
  private record TaskRunner(List<Skerry> clients, TaskLoop tasks) {}

  private WorkerServer(
      WorkerConfig config,
      WorkerMembership membership,
      TaskRunner runner,
      StatusPort status,
      ServerMetrics metrics) {
    this.config = config;
    this.membership = membership;
    this.runner = runner;
    this.status = status;
    this.metrics = metrics;
  }

  /// Opens the status port. The worker takes no tasks until [#awaitReady] is called.
  ///
  /// @throws StartRefusedException if the certificate or the port cannot be used
  public static WorkerServer start(WorkerConfig config, Clock clock) throws StartRefusedException {
    var identity = new PeerIdentity(config.cluster(), Role.WORKER, config.node());
    MutualTls tls = ServerCredentials.load(config.tls(), identity, clock.instant());
    NodeProfile profile =
        new NodeProfile(
            config.cluster(),
            Role.WORKER,
            config.node(),
            config.site(),
            "",
            config.statusListen().toString());
    Path certificateDir = config.tls().certificate().toAbsolutePath().getParent();
    PersistedServerList servers =
        new PersistedServerList(
            config.metadataAddresses(), certificateDir == null ? Path.of("") : certificateDir);
    try {
      CertificateRenewal certificate = new CertificateRenewal(tls, config.tls(), clock);
      var stores = new StoreRegistry(config.cluster(), Role.WORKER, config.storeCredentials());
      WorkerMembership membership =
          new WorkerMembership(
              new HeartbeatSource(profile, certificate, clock), servers, tls, stores);
      TaskRunner runner = createRunner(config, tls, servers, membership);
      ServerMetrics metrics = metrics(membership, runner.tasks());
      metrics.bindCertificates(tls);
      StatusPort status = new StatusPort(config.statusListen());
      var _ =
          status.publish(
              new StatusPort.Pages(
                  () -> health(config, membership),
                  () -> unreadyReason(membership),
                  metrics::scrape));
      return new WorkerServer(config, membership, runner, status, metrics);
    } catch (SSLException e) {
      throw new StartRefusedException(
          RefusalCode.CREDENTIALS_UNUSABLE,
          Subject.server(Role.WORKER, config.node()),
          "the certificate cannot be used: " + e.getMessage(),
          e);
    }
  }

  private static TaskRunner createRunner(
      WorkerConfig config,
      MutualTls tls,
      PersistedServerList servers,
      WorkerMembership membership) {
    Machine machine = Machine.current();
    WorkerResources.Sizes sizes = config.resources().resolve(machine);
    Daemon.logResources(Role.WORKER, machine, sizes);
    ClientConfig client =
        ClientConfig.of(config.cluster(), servers.all(), tls).withSite(config.site());
    List<Skerry> clients =
        Stream.generate(() -> Skerry.connect(client)).limit(sizes.tasks()).toList();
    List<WorkerTasks> runners =
        clients.stream().map(it -> new WorkerTasks(it, membership.stores())).toList();
    return new TaskRunner(clients, new TaskLoop(runners, membership::groups));
  }

  private static ServerMetrics metrics(WorkerMembership membership, TaskLoop tasks) {
    ServerMetrics metrics = new ServerMetrics();
    membership.heartbeats().registerMetrics(metrics);
    metrics.gauge(
        "skerry_worker_connected",
        "1 if the worker has a valid lease, otherwise 0.",
        () -> membership.isConnected() ? 1 : 0);
    tasks.registerMetrics(metrics);
    return metrics;
  }

  private static Optional<String> unreadyReason(WorkerMembership membership) {
    return membership.isConnected()
        ? Optional.empty()
        : Optional.of("no metadata leader has confirmed this worker");
  }

  private static Map<String, Object> health(WorkerConfig config, WorkerMembership membership) {
    return Map.of(
        "status",
        membership.isConnected() ? "ok" : "degraded",
        "role",
        "worker",
        "node",
        config.node(),
        "cluster",
        config.cluster());
  }

  @Override
  public void awaitReady() throws StartRefusedException {
    membership.heartbeats().start();
    int node = membership.heartbeats().awaitRegistration();
    log.atInfo()
        .addKeyValue("cluster", config.cluster())
        .addKeyValue("node", config.node())
        .addKeyValue("id", node)
        .addKeyValue("status", status.port())
        .log("ready");
    runner.tasks().start();
  }

  @Override
  public void close() {
    log.atInfo().addKeyValue("node", config.node()).log("stopping");
    runner.tasks().close();
    runner.clients().forEach(Skerry::close);
    membership.close();
    status.close();
    metrics.close();
  }
}
