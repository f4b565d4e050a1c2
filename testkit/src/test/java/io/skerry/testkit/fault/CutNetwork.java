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

/// A network between servers that can be cut while clients reach them all: each stands behind a
/// relay that knows who calls, as `skerry dev partition` has it.
public final class CutNetwork implements AutoCloseable {
  private final Partitions cuts = new Partitions();
  private final List<ClusterNode> servers = new CopyOnWriteArrayList<>();
  private final List<FaultProxy> relays = new ArrayList<>();
  private final FreePorts ports;

  /// @param size so many servers can enter
  public CutNetwork(int size) {
    ports = new FreePorts(size);
  }

  /// Takes the port of a server that has not started yet, which listens elsewhere from now on.
  public void enter(ClusterNode server) {
    int behind = ports.next();
    server.configure("listen", "127.0.0.1:" + behind);
    servers.add(server);
    try {
      relays.add(cuts.proxy(server.name(), server.node().port(), behind, this::processes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Nothing passes between this server and the others any more.
  public void cutOff(String server) {
    cuts.setIsolated(Set.of(server));
  }

  /// Nothing passes on some connections any more, by the names of who calls and who is called.
  public void cutLines(BiPredicate<String, String> broken) {
    cuts.setBlockedLinks(broken);
  }

  public void heal() {
    cuts.setIsolated(Set.of());
  }

  @Override
  public void close() {
    try (ports) {
      relays.forEach(FaultProxy::close);
    }
  }

  private Map<String, Long> processes() {
    return servers.stream()
        .filter(ClusterNode::isAlive)
        .collect(Collectors.toMap(ClusterNode::name, ClusterNode::pid));
  }
}
