package io.skerry.provision.local;

import io.skerry.proto.health.RefusalCode;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.ServerRole;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.stream.Stream;

/// Plans the three nodes of a standalone server.
final class StandaloneNodes {
  /// The names of a new server's metadata server, storage node and worker.
  static final List<String> NAMES = List.of("m1", "s1", "w1");

  private static final int CONNECT_MILLIS = 5_000;

  private StandaloneNodes() {}

  /// Returns the six ports of a standalone server.
  ///
  /// @param port the first port; the others have the same offsets as in a multi-machine
  ///   installation. 0 selects free ports
  static List<Integer> ports(int port) {
    return port == 0
        ? Stream.generate(LocalLayout.PORTS::allocate).limit(6).toList()
        : List.of(port, port + 1, port + 2, port + 10, port + 12, port + 22);
  }

  /// Returns the metadata server, the storage node and the worker, named in this order.
  ///
  /// @throws ProvisionException if this machine cannot serve one of their addresses
  static List<LocalNode> plan(List<String> names, String host, List<Integer> ports, String site) {
    List<LocalNode> nodes =
        List.of(
            new LocalNode(
                names.get(0),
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
                names.get(1),
                ServerRole.STORAGE,
                site,
                "r1",
                ports.get(3),
                0,
                ports.get(4),
                0,
                host,
                true),
            new LocalNode(
                names.get(2), ServerRole.WORKER, site, "r1", 0, 0, ports.get(5), 0, host, true));
    for (LocalNode node : nodes) {
      requireReachable(node.bindHost(), node.host(), node.port());
      requireReachable(node.bindHost(), node.host(), node.joinPort());
      requireReachable(LocalNode.HOST, LocalNode.HOST, node.statusPort());
    }
    return nodes;
  }

  /// The addresses cannot be changed later, so they are tested before they are stored.
  private static void requireReachable(String bindHost, String host, int port) {
    if (port == 0) {
      return;
    }
    InetSocketAddress address = new InetSocketAddress(host, port);
    if (host.isEmpty() || address.isUnresolved() || address.getAddress().isAnyLocalAddress()) {
      throw ProvisionException.usage(
          "--host " + host + ": not a name or address that other machines can connect to");
    }
    try (ServerSocket server =
            new ServerSocket(port, 1, new InetSocketAddress(bindHost, port).getAddress());
        Socket client = new Socket()) {
      server.setSoTimeout(CONNECT_MILLIS);
      client.connect(address, CONNECT_MILLIS);
      server.accept().close();
    } catch (BindException e) {
      throw ProvisionException.refusal(
          RefusalCode.PORT_UNAVAILABLE,
          "cannot listen on port " + port + ": " + e.getMessage() + "; choose another --port");
    } catch (IOException e) {
      throw ProvisionException.refusal(
          RefusalCode.CONFIGURATION_INVALID,
          "--host " + host + " does not reach this machine: " + e.getMessage());
    }
  }
}
