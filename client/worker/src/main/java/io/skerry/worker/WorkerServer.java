package io.skerry.worker;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.daemon.config.WorkerConfig;
import io.skerry.daemon.heartbeat.KeptServers;
import io.skerry.daemon.runtime.StatusPort;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.transport.security.MutualTls;
import io.skerry.worker.heartbeat.MembershipLoop;
import io.skerry.worker.heartbeat.ServersLog;
import io.skerry.worker.heartbeat.WorkerProfile;
import io.skerry.worker.task.WorkerTasks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One running worker: the one place where its parts are put together.
public final class WorkerServer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(WorkerServer.class);

  private final WorkerConfig config;
  private final MembershipLoop membership;
  private final Work work;
  private final StatusPort status;
  private final PrometheusMeterRegistry registry;

  /// @param skerry the worker as a client of its cluster
  private record Work(Skerry skerry, TaskLoop tasks) {}

  private WorkerServer(
      WorkerConfig config,
      MembershipLoop membership,
      Work work,
      StatusPort status,
      PrometheusMeterRegistry registry) {
    this.config = config;
    this.membership = membership;
    this.work = work;
    this.status = status;
    this.registry = registry;
  }

  /// Opens the status port. The worker takes no tasks until [#awaitReady] is called.
  ///
  /// @throws StartRefusedException if the certificate or the port cannot be used
  public static WorkerServer start(WorkerConfig config, Clock clock) throws StartRefusedException {
    MutualTls tls = WorkerCertificate.read(config, clock.instant());
    WorkerProfile profile =
        new WorkerProfile(
            config.cluster(), config.node(), config.site(), config.statusListen().toString());
    Path beside = config.tls().certificate().toAbsolutePath().getParent();
    KeptServers servers =
        new KeptServers(
            config.metadataAddresses(), beside == null ? Path.of("") : beside, new ServersLog());
    try {
      CertificateRenewal certificate =
          new CertificateRenewal(tls, config.tls().certificate(), clock);
      MembershipLoop membership =
          new MembershipLoop(profile, servers, tls.clientContext(), certificate, clock);
      Work work = work(config, tls, servers, membership);
      PrometheusMeterRegistry registry = metrics(membership, work.tasks());
      StatusPort status =
          new StatusPort(
              config.statusListen(),
              () -> health(config, membership),
              new JsonMapper()::writeValueAsString,
              registry::scrape);
      return new WorkerServer(config, membership, work, status, registry);
    } catch (SSLException e) {
      throw new StartRefusedException("the certificate cannot be used: " + e.getMessage(), e);
    } catch (IOException e) {
      throw new StartRefusedException(
          "cannot listen on statusListen " + config.statusListen() + ": " + e.getMessage(), e);
    }
  }

  private static Work work(
      WorkerConfig config, MutualTls tls, KeptServers servers, MembershipLoop membership) {
    Skerry skerry =
        Skerry.connect(
            ClientConfig.of(config.cluster(), servers.all(), tls).withSite(config.site()));
    return new Work(skerry, new TaskLoop(new WorkerTasks(skerry), membership::groups));
  }

  private static PrometheusMeterRegistry metrics(MembershipLoop membership, TaskLoop tasks) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    new JvmMemoryMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    Gauge.builder("skerry.worker.connected", membership, m -> m.connected() ? 1 : 0)
        .description("whether the leader has heard of this worker within its lease")
        .register(registry);
    FunctionCounter.builder("skerry.worker.heartbeats", membership, MembershipLoop::beats)
        .description("heartbeats that were answered")
        .register(registry);
    FunctionCounter.builder("skerry.worker.heartbeats.missed", membership, MembershipLoop::missed)
        .description("heartbeats that were not answered")
        .register(registry);
    FunctionCounter.builder("skerry.worker.compacted", tasks, TaskLoop::compacted)
        .description("stretches of files written again as one chunk")
        .register(registry);
    FunctionCounter.builder("skerry.worker.coded", tasks, TaskLoop::coded)
        .description("chunks cut into fragments")
        .register(registry);
    FunctionCounter.builder("skerry.worker.compacted.bytes", tasks, TaskLoop::bytes)
        .description("bytes of files read and written again")
        .register(registry);
    FunctionCounter.builder("skerry.worker.overtaken", tasks, TaskLoop::overtaken)
        .description("stretches written again in vain, since somebody wrote there meanwhile")
        .register(registry);
    FunctionCounter.builder("skerry.worker.failed", tasks, TaskLoop::failed)
        .description("tasks that could not be done")
        .register(registry);
    return registry;
  }

  private static Map<String, Object> health(WorkerConfig config, MembershipLoop membership) {
    return Map.of(
        "status",
        membership.connected() ? "ok" : "degraded",
        "role",
        "worker",
        "node",
        config.node(),
        "cluster",
        config.cluster());
  }

  /// Waits until the cluster has taken the worker in, as long as that takes.
  ///
  /// @throws StartRefusedException if it never will
  public void awaitReady() throws StartRefusedException {
    try {
      int node = membership.start().get();
      log.atInfo()
          .addKeyValue("cluster", config.cluster())
          .addKeyValue("node", config.node())
          .addKeyValue("id", node)
          .addKeyValue("status", status.port())
          .log("ready");
      work.tasks().start();
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      throw new StartRefusedException(
          "the cluster refuses this worker: " + (cause == null ? e : cause).getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartRefusedException("interrupted while joining the cluster", e);
    }
  }

  @Override
  public void close() {
    log.atInfo().addKeyValue("node", config.node()).log("stopping");
    work.tasks().close();
    work.skerry().close();
    membership.close();
    status.close();
    registry.close();
  }
}
