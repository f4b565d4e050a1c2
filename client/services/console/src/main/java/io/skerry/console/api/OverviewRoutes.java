package io.skerry.console.api;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.ClusterHealth;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.admin.Outage;
import io.skerry.client.admin.QuorumReport;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.Routes;
import io.skerry.console.traffic.TrafficSampler;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.HealthStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The state of the cluster, for the Overview and Nodes pages.
public final class OverviewRoutes implements AutoCloseable {
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

  private final ClusterAdmin cluster;
  private final Function<QuorumReport, Optional<Outage>> diagnosis;
  private final TrafficSampler traffic;

  /// Without the root group, there is no health report, and there are no nodes or groups.
  record Overview(
      HealthStatus status,
      List<HealthProblem> problems,
      Optional<Outage> outage,
      Optional<HealthReport> health,
      List<ClusterDescription.Node> nodes,
      List<ClusterDescription.MetadataGroup> groups) {}

  public OverviewRoutes(Skerry skerry, Function<QuorumReport, Optional<Outage>> diagnosis) {
    this.cluster = skerry.cluster();
    this.diagnosis = diagnosis;
    this.traffic = new TrafficSampler(cluster);
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    routes.get("/api/overview", _ -> overview());
    routes.get("/api/traffic", _ -> traffic.snapshot());
  }

  private Overview overview() throws SkerryException {
    ClusterHealth health =
        ClusterHealth.of(cluster, diagnosis.apply(cluster.quorum(PROBE_TIMEOUT)));
    Optional<ClusterDescription> description =
        health.report().isPresent() ? Optional.of(cluster.describe()) : Optional.empty();
    return new Overview(
        health.status(),
        health.problems(),
        health.outage(),
        health.report(),
        description.map(ClusterDescription::nodes).orElse(List.of()),
        description.map(ClusterDescription::groups).orElse(List.of()));
  }

  @Override
  public void close() {
    traffic.close();
  }
}
