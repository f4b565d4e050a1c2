package io.skerry.localcluster;

import io.skerry.localcluster.proxy.FaultProxy;
import io.skerry.localcluster.proxy.Partitions;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalNode;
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
  private static final long POLL_NANOS = 50_000_000;

  private final RelayDirectory dir;
  private final Partitions partitions = new Partitions();
  private final Map<String, FaultProxy> proxies = new HashMap<>();
  private Set<String> applied = Set.of();

  private RelayMain(RelayDirectory dir) {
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
    RelayMain main = new RelayMain(new RelayDirectory(cluster));
    main.dir.appliedIsolation(Set.of());
    while (Files.isDirectory(cluster.resolve(LocalLayout.RELAY))) {
      main.poll();
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private void poll() throws IOException {
    for (LocalNode node : new LocalLayout(dir.cluster()).readOrFail().nodes()) {
      if (node.listenPort() != 0 && !proxies.containsKey(node.name())) {
        startProxy(node);
      }
    }
    Set<String> requested = dir.requestedIsolation();
    if (!requested.equals(applied)) {
      partitions.setIsolated(requested);
      applied = new TreeSet<>(requested);
      dir.appliedIsolation(applied);
      System.out.println("isolated nodes: " + applied);
    }
  }

  private void startProxy(LocalNode node) {
    try {
      proxies.put(
          node.name(),
          partitions.proxy(node.name(), node.port(), node.listenPort(), dir::processes));
      System.out.println(
          node.name() + ": forwarding port " + node.port() + " to port " + node.listenPort());
    } catch (IOException e) {
      // The server still holds the port. Retry after it has restarted behind the relay.
    }
  }
}
