package io.skerry.localcluster;

import io.skerry.localcluster.proxy.Cuts;
import io.skerry.localcluster.proxy.FaultProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;

/// The relay: a process that proxies all servers of a local cluster to simulate partitions. It
/// polls for new servers and partition requests, and exits when the cluster is wiped.
public final class RelayMain {
  private static final long PAUSE_NANOS = 50_000_000;

  private final RelayFolder dir;
  private final Cuts cuts = new Cuts();
  private final Map<String, FaultProxy> relays = new HashMap<>();
  private Set<String> applied = Set.of();

  private RelayMain(RelayFolder dir) {
    this.dir = dir;
  }

  /// Runs the relay. The only argument is the cluster directory.
  public static void main(String[] arguments) throws IOException {
    if (arguments.length != 1) {
      System.err.println("relay: expected the cluster directory as the only argument");
      System.exit(2);
    }
    if (!Files.isReadable(Path.of("/proc/net/tcp"))) {
      System.err.println("relay: cannot read /proc/net/tcp; partitions require Linux");
      System.exit(1);
    }
    Path cluster = Path.of(arguments[0]);
    RelayMain main = new RelayMain(new RelayFolder(cluster));
    main.dir.cutDone(Set.of());
    while (Files.isDirectory(cluster.resolve(RelayFolder.NAME))) {
      main.look();
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  private void look() throws IOException {
    for (LocalNode node : new LocalLayout(dir.cluster()).readOrFail().nodes()) {
      if (node.listenPort() != 0 && !relays.containsKey(node.name())) {
        take(node);
      }
    }
    Set<String> wanted = dir.cut();
    if (!wanted.equals(applied)) {
      cuts.set(wanted);
      applied = new TreeSet<>(wanted);
      dir.cutDone(applied);
      System.out.println("isolated nodes: " + applied);
    }
  }

  private void take(LocalNode node) {
    try {
      relays.put(
          node.name(), cuts.proxy(node.name(), node.port(), node.listenPort(), dir::processes));
      System.out.println(node.name() + ": forwarding port " + node.port() + " to port " + node.listenPort());
    } catch (IOException e) {
      // The server still holds the port. Retry after it has restarted behind the relay.
    }
  }
}
