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

/// Connections without a certificate take no server's descriptors (ADR 0027).
@ExclusiveCluster
@EnabledOnOs(OS.LINUX)
final class FloodTest {
  private static final int DESCRIPTORS = 1_024;

  /// Less than a handshake may take, after which a stranger goes anyway.
  private static final int TIMEOUT_MILLIS = 9_000;

  @Test
  void strangersMakeRoomAndWhoIsKnownStays(LocalCluster cluster) throws Exception {
    Prerequisites.programs("prlimit");
    String address = cluster.metadataServers().getFirst();
    List<Socket> strangers = new ArrayList<>();
    limit(cluster, DESCRIPTORS);
    try (ChannelPool channels = new ChannelPool(cluster.config("alice", "a").tls())) {
      ManagedChannel known = (ManagedChannel) channels.metadata(address).channel();
      var calls = ClusterServiceGrpc.newBlockingStub(known);
      var _ = calls.listServers(ListServersRequest.getDefaultInstance());
      AtomicBoolean dropped = new AtomicBoolean();
      known.notifyWhenStateChanged(ConnectivityState.READY, () -> dropped.set(true));

      HostPort port = HostPort.parse(address);
      while (strangers.size() < DESCRIPTORS / 2) {
        strangers.add(new Socket(port.host(), port.port()));
      }
      strangers.getFirst().setSoTimeout(TIMEOUT_MILLIS);
      assertEquals(-1, strangers.getFirst().getInputStream().read());

      var _ = calls.listServers(ListServersRequest.getDefaultInstance());
      assertFalse(dropped.get());
    } finally {
      for (Socket stranger : strangers) {
        stranger.close();
      }
      limit(
          cluster,
          ManagementFactory.getPlatformMXBean(UnixOperatingSystemMXBean.class)
              .getMaxFileDescriptorCount());
    }
  }

  private static void limit(LocalCluster cluster, long descriptors) {
    Commands.run("prlimit", "--pid=" + cluster.server("m1").pid(), "--nofile=" + descriptors + ':');
  }
}
