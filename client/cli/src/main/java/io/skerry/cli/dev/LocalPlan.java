package io.skerry.cli.dev;

import io.skerry.cli.setup.ServerRole;
import io.skerry.cli.shell.Failure;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/// Which servers a new local cluster shall have; gives them names, sites, racks and free ports.
public record LocalPlan(int metadata, int storage, int worker, int sites) {
  private static final int NODES_MAX = 26;
  private static final int PORTS_PER_NODE = 3;
  private static final int FIRST_PORT = 10_000;
  private static final int PORT_RANGE = 10_000;
  private static final AtomicInteger NEXT_PORT =
      new AtomicInteger(new Random().nextInt(PORT_RANGE));

  public LocalPlan {
    if (metadata < 1 || metadata > 9) {
      throw Failure.usage("--metadata must be between 1 and 9");
    }
    if (storage < 1 || storage > NODES_MAX) {
      throw Failure.usage("--storage must be between 1 and " + NODES_MAX);
    }
    if (worker < 0 || worker > NODES_MAX) {
      throw Failure.usage("--worker must be between 0 and " + NODES_MAX);
    }
    if (sites < 1 || sites > NODES_MAX) {
      throw Failure.usage("--sites must be between 1 and " + NODES_MAX);
    }
  }

  List<LocalNode> nodes() throws IOException {
    Deque<Integer> ports = freePorts(PORTS_PER_NODE * (metadata + storage + worker));
    List<LocalNode> nodes = new ArrayList<>();
    for (int i = 0; i < metadata; i++) {
      nodes.add(node(ServerRole.METADATA, i, site(i % sites), ports));
    }
    for (int i = 0; i < storage; i++) {
      nodes.add(node(ServerRole.STORAGE, i, site(i % sites), ports));
    }
    for (int i = 0; i < worker; i++) {
      nodes.add(node(ServerRole.WORKER, i, site(i % sites), ports));
    }
    return nodes;
  }

  /// One more server for an existing cluster.
  static LocalNode another(ServerRole role, int index, String site) throws IOException {
    return node(role, index, site, freePorts(PORTS_PER_NODE));
  }

  static String site(int index) {
    return String.valueOf((char) ('a' + index));
  }

  /// A rack for every node: on one machine the label only shows that spreading works.
  private static LocalNode node(ServerRole role, int index, String site, Deque<Integer> ports) {
    return new LocalNode(
        role.letter() + (index + 1),
        role,
        site,
        "r" + (index + 1),
        role == ServerRole.WORKER ? 0 : ports.remove(),
        role == ServerRole.METADATA ? ports.remove() : 0,
        ports.remove(),
        0,
        LocalNode.HOST,
        false);
  }

  /// Returns the three nodes of a standalone server.
  ///
  /// @param port the first port; the others have the same offsets as in a multi-machine
  ///   installation. 0 selects free ports
  static List<LocalNode> standalone(String host, int port, String site) throws IOException {
    List<Integer> ports =
        port == 0
            ? List.copyOf(freePorts(6))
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

  static int freePort() throws IOException {
    return freePorts(1).remove();
  }

  /// Returns distinct ports that are free now. They are below the ephemeral range, so that no
  /// outgoing connection takes the port of a server that is stopped.
  private static Deque<Integer> freePorts(int count) throws IOException {
    Deque<Integer> ports = new ArrayDeque<>();
    for (int tried = 0; ports.size() < count; tried++) {
      if (tried == PORT_RANGE) {
        throw Failure.of(
            "too few free ports from " + FIRST_PORT + " to " + (FIRST_PORT + PORT_RANGE));
      }
      int port = FIRST_PORT + NEXT_PORT.getAndIncrement() % PORT_RANGE;
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        ports.add(socket.getLocalPort());
      } catch (BindException e) {
        // In use; try the next one.
      }
    }
    return ports;
  }
}
