package io.skerry.storage.transfer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ConnectivityState;
import io.skerry.proto.types.Role;
import io.skerry.storage.testing.TestCa;
import io.skerry.transport.security.ServerNames;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Tests reconnection to a server during a long outage.
final class PeerChannelsTest {
  /// With its default backoff, gRPC would wait more than 30 seconds before the last attempt.
  private static final int FAILURES = 10;

  @Test
  void requestingChannelResetsReconnectBackoff() throws Exception {
    TestCa ca = new TestCa("skerry-test");
    String name = ServerNames.ofRole(Role.METADATA);
    try (ServerSocketChannel failingServer = ServerSocketChannel.open();
        PeerChannels channels = new PeerChannels(ca.issue(Role.STORAGE, "s1"), "peers", 1)) {
      failingServer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      failingServer.configureBlocking(false);
      String address = "127.0.0.1:" + failingServer.socket().getLocalPort();
      for (int i = 0; i < FAILURES; i++) {
        await()
            .atMost(Duration.ofMinutes(1))
            .pollInterval(Duration.ofMillis(10))
            .until(() -> {
              var _ = channels.channel(address, name).getState(/* requestConnection= */ true);
              try (SocketChannel attempt = failingServer.accept()) {
                return attempt != null;
              }
            });
      }
      assertEquals(
          ConnectivityState.TRANSIENT_FAILURE, channels.channel(address, name).getState(false));
    }
  }
}
