package io.skerry.provision.join;

import io.skerry.provision.ProvisionException;
import io.skerry.transport.net.HostPort;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The default ports of servers, and the addresses on which they listen.
public final class ServerAddresses {
  public static final int METADATA_PORT = 9400;
  public static final int STORAGE_PORT = 9410;
  public static final int WORKER_STATUS_PORT = 9422;

  /// The highest gRPC port, which leaves room for the join and status ports after it.
  public static final int MAX_PORT = 65_533;

  private ServerAddresses() {}

  /// Returns the local address that routes to one of the servers. Sends no packets.
  static String localAddressFor(List<String> servers) {
    List<InetAddress> localAddresses = new ArrayList<>();
    for (String server : servers) {
      try (DatagramSocket socket = new DatagramSocket()) {
        socket.connect(HostPort.parse(server).socketAddress());
        localAddresses.add(socket.getLocalAddress());
      } catch (SocketException e) {
        // Try the next server.
      }
    }
    return localAddresses.stream()
        .min(Comparator.comparing(InetAddress::isLoopbackAddress)) // prefer non-loopback
        .orElseThrow(() -> ProvisionException.of("no route to " + servers + "; retry with --host"))
        .getHostAddress();
  }

  /// Returns the advertised address if it is certainly local, or else the wildcard address. An
  /// address may be behind NAT, and a host name may move or map to loopback in `/etc/hosts`.
  static HostPort listenAddress(HostPort advertised) throws SocketException {
    Optional<InetAddress> literal = advertised.literal();
    boolean local =
        literal.isPresent()
            ? literal.get().isLoopbackAddress()
                || NetworkInterface.getByInetAddress(literal.get()) != null
            : advertised.host().equals("localhost");
    return local ? advertised : new HostPort("0.0.0.0", advertised.port());
  }
}
