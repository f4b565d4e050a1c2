package io.skerry.cli.dev;

import io.skerry.cli.shell.Table;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.RelayController;
import io.skerry.localcluster.ServerProcess;
import io.skerry.provision.ServerRole;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalLayout.Description;
import io.skerry.provision.local.LocalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Formats the status of a local cluster as a table or as JSON.
public final class StatusText {
  private static final Duration DESCRIBE_TIMEOUT = Duration.ofSeconds(5);

  private record Status(
      String cluster,
      Path dir,
      boolean standalone,
      List<Server> nodes,
      List<ClusterDescription.MetadataGroup> groups) {}

  private record Server(
      String name,
      String role,
      String site,
      String rack,
      String address,
      Optional<Long> pid,
      ServerProcess.State state,
      boolean isolated,
      Path data,
      Path log) {}

  private final LocalCluster cluster;
  private final List<ServerProcess> processes;
  private final Optional<ClusterDescription> description;
  private final Set<String> isolated;

  public StatusText(LocalCluster cluster) {
    this.cluster = cluster;
    this.processes = cluster.processes();
    this.isolated = new RelayController(cluster).isolatedNodes();
    boolean metadataRunning =
        processes.stream()
            .anyMatch(p ->
                p.node().role() == ServerRole.METADATA && p.state() == ServerProcess.State.RUNNING);
    boolean external = cluster.metadataServers().isEmpty();
    this.description =
        metadataRunning || external ? cluster.describe(DESCRIBE_TIMEOUT) : Optional.empty();
  }

  Record json() {
    LocalLayout layout = cluster.layout();
    Description local = layout.readOrFail();
    List<Server> nodes = new ArrayList<>();
    for (ServerProcess process : processes) {
      LocalNode node = process.node();
      nodes.add(
          new Server(
              node.name(),
              node.role().label(),
              node.site(),
              node.rack(),
              node.address(),
              process.pidFile().pid(),
              process.state(),
              isolated.contains(node.name()),
              layout.node(node.name()).resolve("data"),
              process.log()));
    }
    return new Status(
        local.cluster(),
        layout.dir(),
        local.standalone(),
        nodes,
        description.map(ClusterDescription::groups).orElse(List.of()));
  }

  public void print(Terminal terminal) {
    LocalLayout layout = cluster.layout();
    Description local = layout.readOrFail();
    terminal.line(
        local.cluster() + " in " + layout.dir() + (local.standalone() ? " (standalone)" : ""));
    Table nodes =
        new Table(
            "NODE", "ROLE", "SITE", "RACK", "ADDRESS", "PID", "STATE", "LEADS METADATA GROUPS");
    for (ServerProcess process : processes) {
      LocalNode node = process.node();
      nodes.row(
          node.name(),
          node.role().label(),
          node.site(),
          node.rack(),
          node.address(),
          process.pidFile().pid().map(String::valueOf).orElse("-"),
          isolated.contains(node.name()) ? process.state() + ", isolated" : process.state().label(),
          groupsLedBy(node.name()));
    }
    nodes.print(terminal);
    if (description.isEmpty()) {
      terminal.line("The metadata service is not responding.");
    }
  }

  private String groupsLedBy(String name) {
    List<String> groups = new ArrayList<>();
    for (ClusterDescription.MetadataGroup group :
        description.map(ClusterDescription::groups).orElse(List.of())) {
      if (group.leader().equals(Optional.of(name))) {
        groups.add(String.valueOf(group.group()));
      }
    }
    return String.join(", ", groups);
  }
}
