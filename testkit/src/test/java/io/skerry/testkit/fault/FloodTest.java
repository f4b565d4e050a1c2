package io.skerry.testkit.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.management.UnixOperatingSystemMXBean;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.ListServersRequest;
import io.skerry.testkit.cluster.Commands;
import io.skerry.testkit.cluster.ExclusiveCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Prerequisites;
import io.skerry.transport.net.HostPort;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Unauthenticated connections cannot exhaust a server's file descriptors (ADR 0027).
@ExclusiveCluster
@EnabledOnOs(OS.LINUX)
final class FloodTest {
  private static final int DESCRIPTORS = 1_024;

  /// Shorter than the handshake timeout, which would close the connection anyway.
  private static final int TIMEOUT_MILLIS = 9_000;

  @Test
  void floodEvictsOnlyUnauthenticatedConnections(LocalCluster cluster) throws Exception {
    Prerequisites.programs("prlimit");
    String address = cluster.metadataServers().getFirst();
    List<Socket> sockets = new ArrayList<>();
    limitDescriptors(cluster, DESCRIPTORS);
    try (ChannelPool channels = new ChannelPool(cluster.config("alice", "a").tls())) {
      ManagedChannel authenticated = (ManagedChannel) channels.metadata(address).channel();
      var stub = ClusterServiceGrpc.newBlockingStub(authenticated);
      var _ = stub.listServers(ListServersRequest.getDefaultInstance());
      AtomicBoolean dropped = new AtomicBoolean();
      authenticated.notifyWhenStateChanged(ConnectivityState.READY, () -> dropped.set(true));

      HostPort port = HostPort.parse(address);
      while (sockets.size() < DESCRIPTORS / 2) {
        sockets.add(new Socket(port.host(), port.port()));
      }
      sockets.getFirst().setSoTimeout(TIMEOUT_MILLIS);
      assertEquals(-1, sockets.getFirst().getInputStream().read());

      var _ = stub.listServers(ListServersRequest.getDefaultInstance());
      assertFalse(dropped.get());
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
      limitDescriptors(
          cluster,
          ManagementFactory.getPlatformMXBean(UnixOperatingSystemMXBean.class)
              .getMaxFileDescriptorCount());
    }
  }

  private static void limitDescriptors(LocalCluster cluster, long descriptors) {
    Commands.run("prlimit", "--pid=" + cluster.server("m1").pid(), "--nofile=" + descriptors + ':');
  }
}
