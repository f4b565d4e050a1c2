package io.skerry.testkit.fault;

import io.skerry.localcluster.proxy.FaultProxy;
import io.skerry.localcluster.proxy.Partitions;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/// Partitions servers from each other while clients can still reach all of them. As in `skerry dev
/// partition`, each server runs behind a proxy that identifies the calling process.
public final class PartitionableNetwork implements AutoCloseable {
  private final Partitions partitions = new Partitions();
  private final List<ClusterNode> servers = new CopyOnWriteArrayList<>();
  private final List<FaultProxy> proxies = new ArrayList<>();
  private final FreePorts ports;

  /// @param size maximum number of servers
  public PartitionableNetwork(int size) {
    ports = new FreePorts(size);
  }

  /// Puts a proxy on the server's port and moves the server to another port. Call before the server
  /// starts.
  public void attach(ClusterNode server) {
    int backendPort = ports.next();
    server.configure("listen", "127.0.0.1:" + backendPort);
    servers.add(server);
    try {
      proxies.add(
          partitions.proxy(server.name(), server.node().port(), backendPort, this::processes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Blocks all traffic between this server and the others.
  public void isolate(String server) {
    partitions.setIsolated(Set.of(server));
  }

  /// Blocks the connections for which the predicate, given the names of caller and callee, is true.
  public void blockLinks(BiPredicate<String, String> blocked) {
    partitions.setBlockedLinks(blocked);
  }

  public void heal() {
    partitions.setIsolated(Set.of());
  }

  @Override
  public void close() {
    try (ports) {
      proxies.forEach(FaultProxy::close);
    }
  }

  private Map<String, Long> processes() {
    return servers.stream()
        .filter(ClusterNode::isAlive)
        .collect(Collectors.toMap(ClusterNode::name, ClusterNode::pid));
  }
}
