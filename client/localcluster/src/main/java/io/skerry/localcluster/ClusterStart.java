package io.skerry.localcluster;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.localcluster.LocalLayout.Description;
import io.skerry.proto.types.NamespaceUpdate;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Creates and starts a local cluster by the same steps as a real installation: run `init`, start
/// the metadata servers, join the storage nodes and workers, and create users.
public final class ClusterStart {
  private static final Duration LEADER = Duration.ofSeconds(90);
  private static final Duration NODES = Duration.ofSeconds(90);
  private static final Duration VOTES = Duration.ofSeconds(90);
  private static final Duration REPLICATION = Duration.ofMinutes(10);
  private static final Duration CALL = Duration.ofSeconds(30);
  private static final Duration PROBE = Duration.ofSeconds(5);

  private final LocalCluster cluster;
  private final LocalLayout layout;
  private final Launcher launcher;

  public ClusterStart(LocalCluster cluster, Launcher launcher) {
    this.cluster = cluster;
    cluster.layout().requireCompatible();
    this.layout = cluster.layout();
    this.launcher = launcher;
  }

  /// Creates the cluster if necessary and starts all stopped servers.
  public void run(LocalPlan plan) throws IOException {
    cluster.locked(
        () -> {
          new StandaloneProcess(layout).awaitInitialized();
          if (!cluster.exists()) {
            make(plan);
          }
          up();
        });
  }

  /// Starts the existing cluster, or a new standalone server if there is none. Either has the
  /// sample users and /demo afterwards.
  public void runDemo() throws IOException {
    if (!cluster.exists()) {
      StandaloneDirectory.requireUsable(layout);
    } else if (!layout.readOrFail().demo()) {
      throw LocalClusterException.of(
          layout.dir() + " contains a server without the sample users; choose another --dir");
    }
    cluster.locked(cluster.exists() ? this::up : this::startStandalone);
  }

  /// Converts a standalone server to a multi-process cluster and replicates its data. If this is
  /// interrupted, the next `dev start` completes it.
  public void grow(LocalPlan plan) throws IOException {
    cluster.locked(
        () -> {
          Description before = layout.readOrFail();
          requireLoopback(before);
          // Start the existing nodes first, so that their ports are not allocated to new ones.
          up();
          List<LocalNode> nodes =
              plan.nodes().stream()
                  .map(node -> before.node(node.name()).orElse(node).inOwnProcess())
                  .toList();
          requireNoOtherNodes(nodes, before);
          launcher.progress("converting the standalone server to a cluster; its data is kept");
          ClusterStop.stop(cluster.processes());
          Files.writeString(layout.dir().resolve(LocalLayout.GROWING), "");
          layout.write(before.withNodes(nodes));
          up();
        });
  }

  private void requireNoOtherNodes(List<LocalNode> planned, Description before) throws IOException {
    try (Skerry admin = cluster.admin(CALL)) {
      for (var node : admin.cluster().describe().nodes()) {
        if (before.node(node.name()).isEmpty()) {
          throw LocalClusterException.of(
              node.name() + " was added with skerry join; add further nodes the same way");
        }
      }
    }
    for (LocalNode node : before.nodes()) {
      if (!planned.contains(node.inOwnProcess())) {
        throw LocalClusterException.usage(
            "--"
                + node.role().word()
                + " is too small to include the existing node "
                + node.name());
      }
    }
  }

  /// Nodes that `dev` adds listen on loopback, where remote clients could not reach them.
  private static void requireLoopback(Description description) {
    if (!description.nodes().stream().allMatch(LocalNode::loopback)) {
      throw LocalClusterException.of(
          "this server accepts remote connections; add nodes with: skerry join");
    }
  }

  private void startStandalone() throws IOException {
    timed(
        "standalone server",
        () -> {
          StandaloneProcess server = new StandaloneProcess(layout);
          server.start(launcher);
          server.awaitReady();
          return "running in " + layout.dir();
        });
  }

  private String replicate(ClusterAdmin admin) throws IOException {
    int replicas = Math.min(Members.REPLICAS, cluster.processes(ServerRole.STORAGE).size());
    List<String> names =
        admin.namespaces().stream()
            .filter(namespace -> namespace.replicas() < replicas && namespace.sites().anywhere())
            .map(NamespaceStatus::name)
            .toList();
    if (!names.isEmpty()) {
      admin.updateNamespace(names, NamespaceUpdate.builder().replicas(replicas).build());
    }
    launcher.progress(
        "copying existing data to the new nodes; progress: " + launcher.command() + " health");
    List<ServerProcess> servers = cluster.processes();
    new Deadline(REPLICATION, "replication, which continues in the background")
        .await(
            () ->
                admin.describe().placementGroups().stream()
                    .allMatch(
                        group -> Collections.frequency(group.states(), "full") >= group.replicas()),
            () -> kept(servers).forEach(ServerProcess::checkAlive));
    Files.delete(layout.dir().resolve(LocalLayout.GROWING));
    return replicas + " replicas of all data";
  }

  private void up() throws IOException {
    if (layout.readOrFail().nodes().stream().allMatch(LocalNode::embedded)) {
      startStandalone();
      return;
    }
    Relays relays = new Relays(cluster);
    if (relays.used()) {
      timed("relay", () -> relays.start(launcher));
    }
    timed("metadata servers", this::startMetadata);
    try (Skerry admin = cluster.admin(CALL)) {
      Members members = new Members(layout, admin);
      if (!cluster.processes(ServerRole.METADATA).stream().allMatch(this::configured)) {
        timed("new metadata servers", () -> joinMetadata(members));
      }
      timed("storage nodes and workers", () -> startOthers(members));
      if (Files.exists(layout.dir().resolve(LocalLayout.GROWING))) {
        timed("replication", () -> replicate(admin.cluster()));
      }
    }
    layout.write(layout.readOrFail());
  }

  /// Adds a server of any role. The metadata servers must be running.
  public void add(LocalNode node) throws IOException {
    cluster.locked(
        () -> {
          Description before = layout.readOrFail();
          requireLoopback(before);
          List<LocalNode> nodes = new ArrayList<>(before.nodes());
          nodes.add(new Relays(cluster).used() ? Relays.behind(node) : node);
          layout.write(before.withNodes(nodes));
          try (Skerry admin = cluster.admin(CALL)) {
            Members members = new Members(layout, admin);
            timed(
                node.name(),
                () ->
                    node.role() == ServerRole.METADATA
                        ? joinMetadata(members)
                        : startOthers(members));
          }
          layout.write(layout.readOrFail());
        });
  }

  /// Joins the metadata servers that have no configuration yet, one at a time.
  private String joinMetadata(Members members) throws IOException {
    List<ServerProcess> joining =
        cluster.processes(ServerRole.METADATA).stream()
            .filter(server -> !configured(server))
            .toList();
    for (ServerProcess server : joining) {
      members.join(server.node());
      server.start(launcher);
      new Deadline(VOTES, server.node().name() + " to become a voter in all metadata groups")
          .await(() -> members.votes(server.node().name()), server::checkAlive);
    }
    return joining.isEmpty() ? "nothing to do" : names(joining) + " joined all metadata groups";
  }

  private boolean configured(ServerProcess server) {
    return Files.exists(layout.config(server.node()));
  }

  /// A startup step that returns its completion message.
  private interface Step {
    String run() throws IOException;
  }

  private void timed(String what, Step step) throws IOException {
    long start = System.nanoTime();
    String result = step.run();
    double seconds = (System.nanoTime() - start) / 1e9;
    launcher.completed(what + ": " + result, seconds);
  }

  private void make(LocalPlan plan) throws IOException {
    List<LocalNode> nodes = plan.nodes();
    layout.begin();
    try {
      timed(
          "cluster",
          () -> {
            String name = launcher.initialize(layout.writeInitSpec(nodes, "admin"));
            Description description = new Description(name, nodes, /* demo= */ true);
            layout.write(description);
            return description.cluster() + " in " + layout.dir();
          });
    } finally {
      if (!cluster.exists()) {
        // A partially created cluster would block the next attempt.
        layout.delete();
      }
    }
  }

  private String startMetadata() throws IOException {
    List<ServerProcess> servers =
        cluster.processes(ServerRole.METADATA).stream()
            .filter(server -> configured(server) && !server.removed())
            .toList();
    for (ServerProcess server : servers) {
      server.start(launcher);
    }
    try (Skerry admin = cluster.admin(PROBE)) {
      new Deadline(LEADER, "leader election")
          .await(
              new Members(layout, admin)::leadersElected,
              () -> kept(servers).forEach(ServerProcess::checkAlive));
    }
    return names(servers) + " running; leaders elected";
  }

  private String startOthers(Members members) throws IOException {
    List<ServerProcess> others = new ArrayList<>(cluster.processes(ServerRole.STORAGE));
    others.addAll(cluster.processes(ServerRole.WORKER));
    InParallel.each(
        kept(others),
        server -> {
          if (!Files.exists(layout.config(server.node()))) {
            members.join(server.node());
          }
          server.start(launcher);
        });
    List<ServerProcess> storage = cluster.processes(ServerRole.STORAGE);
    // Create the namespace before waiting: its replica count determines the placement groups.
    if (layout.readOrFail().demo()) {
      members.people(storage.size());
    }
    new Deadline(NODES, "storage nodes to join placement groups")
        .await(
            () -> members.placed(kept(storage)),
            () -> kept(others).forEach(ServerProcess::checkAlive));
    return names(kept(others)) + " running; placement groups ready";
  }

  /// Call repeatedly: a server that was removed while stopped finds out only after it starts.
  private static List<ServerProcess> kept(List<ServerProcess> servers) {
    return servers.stream().filter(server -> !server.removed()).toList();
  }

  public static String names(List<ServerProcess> processes) {
    return String.join(", ", processes.stream().map(process -> process.node().name()).toList());
  }
}
