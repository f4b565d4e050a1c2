package io.skerry.localcluster;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.PlacementState;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.ServerRole;
import io.skerry.provision.local.Deadline;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalLayout.Description;
import io.skerry.provision.local.LocalNode;
import io.skerry.provision.local.Provisioner;
import io.skerry.provision.local.StandaloneDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/// Creates and starts a local cluster by the same steps as a real installation: run `init`, start
/// the metadata servers, join the storage nodes and workers, and create users.
public final class ClusterStart {
  private static final int CONCURRENT_STARTS = 8;
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration PLACEMENT_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration PROMOTION_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration REPLICATION_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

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
    cluster.withLock(() -> {
      new StandaloneProcess(layout).awaitInitialized();
      if (!cluster.exists()) {
        create(plan);
      }
      startAll();
    });
  }

  /// Starts the existing cluster, or a new standalone server if there is none. Either has the
  /// sample users and /demo afterwards.
  public void runDemo() throws IOException {
    if (!cluster.exists()) {
      StandaloneDirectory.requireUsable(layout);
    } else if (!layout.readOrFail().demo()) {
      throw ProvisionException.of(
          layout.dir() + " contains a server without the sample users; choose another --dir");
    }
    cluster.withLock(cluster.exists() ? this::startAll : this::startStandalone);
  }

  /// Converts a standalone server to a multi-process cluster and replicates its data. If this is
  /// interrupted, the next `dev start` completes it.
  public void grow(LocalPlan plan) throws IOException {
    cluster.withLock(() -> {
      Description before = layout.readOrFail();
      requireLoopback(before);
      // Start the existing nodes first, so that their ports are not allocated to new ones.
      startAll();
      List<LocalNode> nodes =
          plan.nodes().stream()
              .map(node -> before.node(node.name()).orElse(node).inOwnProcess())
              .toList();
      requireNoOtherNodes(nodes, before);
      launcher.progress("converting the standalone server to a cluster; its data is kept");
      ClusterStop.stop(cluster.processes());
      if (!before.demo()) {
        layout.setDisposable(false); // only a standalone server notices the end of a rehearsal
      }
      Files.writeString(layout.dir().resolve(LocalLayout.GROWING), "");
      layout.write(before.withNodes(nodes));
      startAll();
    });
  }

  private void requireNoOtherNodes(List<LocalNode> planned, Description before) throws IOException {
    try (Skerry admin = cluster.admin(CALL_TIMEOUT)) {
      for (var node : admin.cluster().describe().nodes()) {
        if (before.node(node.name()).isEmpty()) {
          throw ProvisionException.of(
              node.name() + " was added with skerry join; add further nodes the same way");
        }
      }
    }
    for (LocalNode node : before.nodes()) {
      if (!planned.contains(node.inOwnProcess())) {
        throw ProvisionException.usage(
            "--"
                + node.role().label()
                + " is too small to include the existing node "
                + node.name());
      }
    }
  }

  /// Nodes that `dev` adds listen on loopback, where remote clients could not reach them.
  private static void requireLoopback(Description description) {
    if (!description.nodes().stream().allMatch(LocalNode::isLoopback)) {
      throw ProvisionException.of(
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
    int replicas =
        Math.min(
            NamespaceSetting.REPLICAS.defaultValue(), cluster.processes(ServerRole.STORAGE).size());

    launcher.progress(
        "copying existing data to the new nodes; progress: " + launcher.command() + " health");
    List<ServerProcess> servers = cluster.processes();
    new Deadline(REPLICATION_TIMEOUT, "replication, which continues in the background")
        .await(
            () ->
                admin.namespaces().stream()
                        .filter(it -> it.get(NamespaceSetting.AUTO_REPLICAS))
                        .allMatch(it -> it.get(NamespaceSetting.REPLICAS) >= replicas)
                    && admin.describe().placementGroups().stream()
                        .allMatch(group ->
                            Collections.frequency(group.states(), PlacementState.FULL)
                                >= group.replicas()),
            () -> withoutRemoved(servers).forEach(ServerProcess::checkAlive));
    Files.delete(layout.dir().resolve(LocalLayout.GROWING));
    return replicas + " replicas of the namespaces with auto-replicas";
  }

  private void startAll() throws IOException {
    if (layout.readOrFail().nodes().stream().allMatch(LocalNode::embedded)) {
      startStandalone();
      return;
    }
    RelayController relays = new RelayController(cluster);
    if (relays.isEnabled()) {
      timed("relay", () -> relays.start(launcher));
    }
    timed("metadata servers", this::startMetadata);
    try (Skerry admin = cluster.admin(CALL_TIMEOUT)) {
      Provisioner members = new Provisioner(layout, admin);
      if (!cluster.processes(ServerRole.METADATA).stream().allMatch(this::isConfigured)) {
        timed("new metadata servers", () -> joinMetadata(members));
      }
      timed("storage nodes and workers", () -> startStorageAndWorkers(members));
      if (Files.exists(layout.dir().resolve(LocalLayout.GROWING))) {
        timed("replication", () -> replicate(admin.cluster()));
      }
    }
    layout.write(layout.readOrFail());
  }

  /// Adds a server of any role. The metadata servers must be running.
  public void add(LocalNode node) throws IOException {
    cluster.withLock(() -> {
      Description before = layout.readOrFail();
      requireLoopback(before);
      List<LocalNode> nodes = new ArrayList<>(before.nodes());
      nodes.add(
          new RelayController(cluster).isEnabled() ? RelayController.withListenPort(node) : node);
      layout.write(before.withNodes(nodes));
      try (Skerry admin = cluster.admin(CALL_TIMEOUT)) {
        Provisioner members = new Provisioner(layout, admin);
        timed(
            node.name(),
            () ->
                node.role() == ServerRole.METADATA
                    ? joinMetadata(members)
                    : startStorageAndWorkers(members));
      }
      layout.write(layout.readOrFail());
    });
  }

  /// Joins the metadata servers that have no configuration yet, one at a time.
  private String joinMetadata(Provisioner members) throws IOException {
    List<ServerProcess> joining =
        cluster.processes(ServerRole.METADATA).stream()
            .filter(server -> !isConfigured(server))
            .toList();
    for (ServerProcess server : joining) {
      members.join(server.node());
      server.start(launcher);
      new Deadline(
              PROMOTION_TIMEOUT, server.node().name() + " to become a voter in all metadata groups")
          .await(() -> members.isVoter(server.node().name()), server::checkAlive);
    }
    return joining.isEmpty() ? "nothing to do" : names(joining) + " joined all metadata groups";
  }

  private boolean isConfigured(ServerProcess server) {
    return Files.exists(layout.config(server.node()));
  }

  /// A startup step that returns its completion message.
  private interface Step {
    String run() throws IOException;
  }

  private void timed(String label, Step step) throws IOException {
    long start = System.nanoTime();
    String result = step.run();
    double seconds = (System.nanoTime() - start) / 1e9;
    launcher.completed(label + ": " + result, seconds);
  }

  private void create(LocalPlan plan) throws IOException {
    List<LocalNode> nodes = plan.nodes();
    layout.beginCreation();
    try {
      timed(
          "cluster",
          () -> {
            String name = launcher.initialize(layout.writeInitSpec(nodes, "admin"));
            Description description = new Description(name, nodes, /* demo= */ true);
            layout.setDisposable(true);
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
            .filter(server -> isConfigured(server) && !server.isRemoved())
            .toList();
    for (ServerProcess server : servers) {
      server.start(launcher);
    }
    try (Skerry admin = cluster.admin(PROBE_TIMEOUT)) {
      new Deadline(ELECTION_TIMEOUT, "leader election")
          .await(
              new Provisioner(layout, admin)::leadersElected,
              () -> withoutRemoved(servers).forEach(ServerProcess::checkAlive));
    }
    return names(servers) + " running; leaders elected";
  }

  private String startStorageAndWorkers(Provisioner members) throws IOException {
    List<ServerProcess> others = new ArrayList<>(cluster.processes(ServerRole.STORAGE));
    others.addAll(cluster.processes(ServerRole.WORKER));
    // A server that was removed keeps running, and reports its removal only when it starts again.
    Set<String> registered = members.registeredServers();
    ClusterStop.stop(
        others.stream()
            .filter(it -> !it.node().embedded() && !registered.contains(it.node().name()))
            .toList());
    new Parallel(CONCURRENT_STARTS)
        .attemptAll(
            withoutRemoved(others),
            server -> {
              if (!Files.exists(layout.config(server.node()))) {
                members.join(server.node());
              }
              server.start(launcher);
            });
    List<ServerProcess> storage = cluster.processes(ServerRole.STORAGE);
    // The nodes determine the namespace's replica count, and that determines the placement groups.
    if (layout.readOrFail().demo()) {
      new Deadline(PLACEMENT_TIMEOUT, "storage nodes to register")
          .await(
              () ->
                  members
                      .registeredServers()
                      .containsAll(
                          withoutRemoved(storage).stream().map(it -> it.node().name()).toList()),
              () -> withoutRemoved(others).forEach(ServerProcess::checkAlive));
      members.createDemo(NamespaceSettings.EMPTY);
    }
    new Deadline(PLACEMENT_TIMEOUT, "storage nodes to join placement groups")
        .await(
            () ->
                members.arePlaced(
                    withoutRemoved(storage).stream().map(ServerProcess::node).toList()),
            () -> withoutRemoved(others).forEach(ServerProcess::checkAlive));
    return names(withoutRemoved(others)) + " running; placement groups ready";
  }

  /// Call repeatedly: a server that was removed while stopped finds out only after it starts.
  private static List<ServerProcess> withoutRemoved(List<ServerProcess> servers) {
    return servers.stream().filter(server -> !server.isRemoved()).toList();
  }

  public static String names(List<ServerProcess> processes) {
    return String.join(", ", processes.stream().map(process -> process.node().name()).toList());
  }
}
