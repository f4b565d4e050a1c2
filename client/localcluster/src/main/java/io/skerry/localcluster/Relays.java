package io.skerry.localcluster;

import io.skerry.client.Skerry;
import io.skerry.localcluster.LocalLayout.Description;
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

/// The relay of a local cluster: puts the servers behind it and tells it whom to cut off. A cluster
/// has none until its first partition, because every byte that passes it costs time.
public final class Relays {
  private static final Duration LISTENS = Duration.ofSeconds(60);
  private static final Duration LEADER = Duration.ofSeconds(90);
  private static final Duration CALL = Duration.ofSeconds(5);
  private static final Duration OBEYS = Duration.ofSeconds(10);
  private static final int CONNECT_MILLIS = 1_000;
  private static final String LISTEN = "listen: ";
  private static final List<String> FLAGS =
      List.of("-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData");

  private final LocalCluster cluster;
  private final LocalLayout layout;
  private final RelayFolder dir;

  public Relays(LocalCluster cluster) {
    this.cluster = cluster;
    this.layout = cluster.layout();
    this.dir = new RelayFolder(layout.dir());
  }

  /// The node with a port of its own behind the relay; a worker, which serves nothing, needs none.
  static LocalNode behind(LocalNode node) {
    return node.port() == 0 || node.listenPort() != 0
        ? node
        : node.behindRelay(LocalPlan.PORTS.allocate());
  }

  /// Whether servers of this cluster are to stand behind a relay.
  public boolean used() {
    return layout.readOrFail().nodes().stream().anyMatch(node -> node.listenPort() != 0);
  }

  /// Starts the relay unless it runs; servers that do not run will listen behind it.
  public String start(Launcher launcher) throws IOException {
    for (ServerProcess process : cluster.processes()) {
      if (!process.alive()) {
        moveBehind(process.node());
      }
    }
    dir.create();
    if (!dir.pid().alive()) {
      ProcessBuilder program = ServerProcess.detached(new ProcessBuilder(command(launcher)));
      dir.pid().write(ServerProcess.spawn(program, layout.dir(), dir.log()).pid());
    }
    return "in front of all servers";
  }

  public void stop() throws IOException {
    dir.pid().pid().flatMap(ProcessHandle::of).ifPresent(ProcessHandle::destroyForcibly);
    new Deadline(OBEYS, "the end of the relay").await(() -> !dir.pid().alive(), () -> {});
    dir.pid().delete();
    dir.heal();
  }

  /// Puts every server behind the relay, one after the other, so that the cluster goes on serving.
  public void place(Launcher launcher) throws IOException {
    cluster.locked(
        () -> {
          Description before = layout.readOrFail();
          List<LocalNode> nodes = new ArrayList<>();
          for (LocalNode node : before.nodes()) {
            nodes.add(behind(node));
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

  /// Nodes that are cut off now.
  public Set<String> cutOff() {
    try {
      return dir.cutDone();
    } catch (IOException e) {
      return Set.of();
    }
  }

  /// Changes which nodes are cut off, and returns when it is so. Commands take turns, but not with
  /// those that start servers: these may wait for a partition to end.
  public void change(Consumer<Set<String>> change) throws IOException {
    dir.create();
    LocalCluster.locked(
        dir.lock(),
        () -> {
          Set<String> wanted = new TreeSet<>(cutOff());
          change.accept(wanted);
          dir.cut(wanted);
          new Deadline(OBEYS, "the partition")
              .await(() -> dir.cutDone().equals(wanted), this::checkAlive);
        });
  }

  private void restart(ServerProcess process, Launcher launcher) throws IOException {
    LocalNode node = process.node();
    launcher.progress("restarting " + node.name() + " behind a relay, once");
    ClusterStop.stop(List.of(process));
    moveBehind(node);
    process.start(launcher);
    new Deadline(LISTENS, node.name() + " listening behind the relay")
        .await(() -> connects(node.listenPort()) && connects(node.port()), process::checkAlive);
    if (node.role() == ServerRole.METADATA) {
      try (Skerry admin = cluster.admin(CALL)) {
        new Deadline(LEADER, "the election of a leader")
            .await(new Members(layout, admin)::leadersElected, process::checkAlive);
      }
    }
  }

  private static boolean connects(int port) {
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
    if (!dir.pid().alive()) {
      throw LocalClusterException.of(
          "the relay does not run (log: " + dir.log() + "); try: skerry dev start");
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
