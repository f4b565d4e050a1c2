package io.skerry.localcluster;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The server counts of a new local cluster. Assigns names, sites, racks and free ports.
public record LocalPlan(int metadata, int storage, int worker, int sites) {
  private static final int MAX_NODES = 26;
  static final PortRange PORTS = new PortRange(10_000, 10_000);

  public LocalPlan {
    if (metadata < 1 || metadata > 9) {
      throw LocalClusterException.usage("--metadata must be between 1 and 9");
    }
    if (storage < 1 || storage > MAX_NODES) {
      throw LocalClusterException.usage("--storage must be between 1 and " + MAX_NODES);
    }
    if (worker < 0 || worker > MAX_NODES) {
      throw LocalClusterException.usage("--worker must be between 0 and " + MAX_NODES);
    }
    if (sites < 1 || sites > MAX_NODES) {
      throw LocalClusterException.usage("--sites must be between 1 and " + MAX_NODES);
    }
  }

  List<LocalNode> nodes() {
    List<LocalNode> nodes = new ArrayList<>();
    for (int i = 0; i < metadata; i++) {
      nodes.add(node(ServerRole.METADATA, i, site(i % sites)));
    }
    for (int i = 0; i < storage; i++) {
      nodes.add(node(ServerRole.STORAGE, i, site(i % sites)));
    }
    for (int i = 0; i < worker; i++) {
      nodes.add(node(ServerRole.WORKER, i, site(i % sites)));
    }
    return nodes;
  }

  /// Returns a node with free ports and its own rack.
  ///
  /// @param index zero-based position among the nodes of its role
  public static LocalNode node(ServerRole role, int index, String site) {
    return LocalNode.create(
        role.namePrefix() + (index + 1), role, site, "r" + (index + 1), PORTS::allocate);
  }

  public static String site(int index) {
    return String.valueOf((char) ('a' + index));
  }

  /// Returns the three nodes of a standalone server.
  ///
  /// @param port the first port; the others have the same offsets as in a multi-machine
  ///   installation. 0 selects free ports
  static List<LocalNode> standalone(String host, int port, String site) {
    List<Integer> ports =
        port == 0
            ? Stream.generate(PORTS::allocate).limit(6).toList()
            : List.of(port, port + 1, port + 2, port + 10, port + 12, port + 22);
    return List.of(
        new LocalNode(
            "m1",
            ServerRole.METADATA,
            site,
            "r1",
            ports.get(0),
            ports.get(1),
            ports.get(2),
            0,
            host,
            true),
        new LocalNode(
            "s1", ServerRole.STORAGE, site, "r1", ports.get(3), 0, ports.get(4), 0, host, true),
        new LocalNode("w1", ServerRole.WORKER, site, "r1", 0, 0, ports.get(5), 0, host, true));
  }
}
