package io.skerry.localcluster;

import io.skerry.client.Skerry;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.ServerRole;
import io.skerry.provision.local.Deadline;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalLayout.Description;
import io.skerry.provision.local.LocalNode;
import io.skerry.provision.local.Provisioner;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Controls the relay process, which simulates partitions. Because proxying is slow, servers move
/// behind the relay only when the first partition is requested.
public final class RelayController {
  private static final Duration LISTEN_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(10);
  private static final int CONNECT_MILLIS = 1_000;
  private static final String LISTEN = "listen: ";
  private static final List<String> FLAGS =
      List.of("-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData");

  private final LocalCluster cluster;
  private final LocalLayout layout;
  private final RelayDirectory dir;

  public RelayController(LocalCluster cluster) {
    this.cluster = cluster;
    this.layout = cluster.layout();
    this.dir = new RelayDirectory(layout.dir());
  }

  /// Returns the node with a separate listen port behind the relay. Workers accept no connections
  /// and are unchanged.
  static LocalNode withListenPort(LocalNode node) {
    return node.port() == 0 || node.listenPort() != 0
        ? node
        : node.behindRelay(LocalLayout.PORTS.allocate());
  }

  /// Returns whether the cluster is configured to use a relay.
  public boolean isEnabled() {
    return layout.readOrFail().nodes().stream().anyMatch(node -> node.listenPort() != 0);
  }

  /// Starts the relay if necessary and reconfigures stopped servers to listen behind it. Returns a
  /// progress message.
  public String start(Launcher launcher) throws IOException {
    for (ServerProcess process : cluster.processes()) {
      if (!process.isAlive()) {
        moveBehind(process.node());
      }
    }
    dir.create();
    if (!dir.pid().isAlive()) {
      ProcessBuilder program = ServerProcess.detached(new ProcessBuilder(command(launcher)));
      dir.pid().write(ServerProcess.spawn(program, layout.dir(), dir.log()).pid());
    }
    return "proxying all servers";
  }

  public void stop() throws IOException {
    dir.pid().pid().flatMap(ProcessHandle::of).ifPresent(ProcessHandle::destroyForcibly);
    new Deadline(RELAY_TIMEOUT, "the relay to exit").await(() -> !dir.pid().isAlive(), () -> {});
    dir.pid().delete();
    dir.heal();
  }

  /// Moves all servers behind the relay with a rolling restart.
  public void enable(Launcher launcher) throws IOException {
    cluster.withLock(() -> {
      Description before = layout.readOrFail();
      List<LocalNode> nodes = new ArrayList<>();
      for (LocalNode node : before.nodes()) {
        nodes.add(withListenPort(node));
      }
      if (!nodes.equals(before.nodes())) {
        layout.write(before.withNodes(nodes));
      }
      start(launcher);
      for (ServerProcess process : cluster.processes()) {
        if (!isBehind(process.node())) {
          restart(process, launcher);
        }
      }
    });
  }

  /// Returns the currently isolated nodes.
  public Set<String> isolatedNodes() {
    try {
      return dir.appliedIsolation();
    } catch (IOException e) {
      return Set.of();
    }
  }

  /// Updates the set of isolated nodes and waits until the relay applies it. Does not take the
  /// cluster lock, whose holder may be waiting for a partition to heal.
  public void updateIsolatedNodes(Consumer<Set<String>> change) throws IOException {
    dir.create();
    LocalCluster.withLock(
        dir.lock(),
        () -> {
          Set<String> requested = new TreeSet<>(isolatedNodes());
          change.accept(requested);
          dir.requestedIsolation(requested);
          new Deadline(RELAY_TIMEOUT, "the relay to apply the partition")
              .await(() -> dir.appliedIsolation().equals(requested), this::checkAlive);
        });
  }

  private void restart(ServerProcess process, Launcher launcher) throws IOException {
    LocalNode node = process.node();
    launcher.progress("restarting " + node.name() + " behind a relay (first partition only)");
    ClusterStop.stop(List.of(process));
    moveBehind(node);
    process.start(launcher);
    new Deadline(LISTEN_TIMEOUT, node.name() + " to listen behind the relay")
        .await(() -> canConnect(node.listenPort()) && canConnect(node.port()), process::checkAlive);
    if (node.role() == ServerRole.METADATA) {
      try (Skerry admin = cluster.admin(CALL_TIMEOUT)) {
        new Deadline(ELECTION_TIMEOUT, "leader election")
            .await(new Provisioner(layout, admin)::leadersElected, process::checkAlive);
      }
    }
  }

  private static boolean canConnect(int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), CONNECT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private boolean isBehind(LocalNode node) throws IOException {
    return node.listenPort() == 0
        || !Files.exists(layout.config(node))
        || Files.readString(layout.config(node)).lines().anyMatch(listenLine(node)::equals);
  }

  private void moveBehind(LocalNode node) throws IOException {
    if (!isBehind(node)) {
      layout.configure(node, "listen", '"' + node.listenAddress() + '"');
    }
  }

  private static String listenLine(LocalNode node) {
    return LISTEN + '"' + node.listenAddress() + '"';
  }

  private void checkAlive() {
    if (!dir.pid().isAlive()) {
      throw ProvisionException.of(
          "the relay is not running (log: " + dir.log() + "); try: skerry dev start");
    }
  }

  private List<String> command(Launcher launcher) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(FLAGS);
    Path jars = launcher.distribution().resolve("lib").resolve("cli");
    command.addAll(List.of("-cp", jars + "/*", RelayMain.class.getName()));
    command.add(layout.dir().toString());
    return command;
  }
}
