package io.skerry.storage.transfer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ConnectivityState;
import io.skerry.proto.types.Role;
import io.skerry.storage.testing.TestAuthority;
import io.skerry.transport.security.ServerNames;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A node's connection to a server that is away for long.
final class PeerChannelsTest {
  /// gRPC by itself would pause for more than half a minute before the last of them.
  private static final int FAILURES = 10;

  @Test
  void whoeverAsksForItHasItTriedAgainHoweverOftenItHasFailed() throws Exception {
    TestAuthority authority = new TestAuthority("skerry-test");
    String name = ServerNames.ofRole(Role.METADATA);
    try (ServerSocketChannel away = ServerSocketChannel.open();
        PeerChannels channels = new PeerChannels(authority.issue(Role.STORAGE, "s1"), "peers")) {
      away.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      away.configureBlocking(false);
      String address = "127.0.0.1:" + away.socket().getLocalPort();
      for (int i = 0; i < FAILURES; i++) {
        await()
            .pollInterval(Duration.ofMillis(10))
            .until(
                () -> {
                  var _ = channels.channel(address, name).getState(/* requestConnection= */ true);
                  try (SocketChannel attempt = away.accept()) {
                    return attempt != null;
                  }
                });
      }
      assertEquals(
          ConnectivityState.TRANSIENT_FAILURE, channels.channel(address, name).getState(false));
    }
  }
}
