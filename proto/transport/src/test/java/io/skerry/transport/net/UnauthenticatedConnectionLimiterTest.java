package io.skerry.transport.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnauthenticatedConnectionLimiterTest {
  private static final int LIMIT = 100;
  private final UnauthenticatedConnectionLimiter limiter =
      new UnauthenticatedConnectionLimiter(() -> LIMIT);

  private EmbeddedChannel connectFrom(int host) throws UnknownHostException {
    return new EmbeddedChannel(
        limiter.newHandler(InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) host})));
  }

  @Test
  void evictsOldestConnectionOfBusiestHost() throws Exception {
    EmbeddedChannel legitimate = connectFrom(1);
    List<EmbeddedChannel> flood = new ArrayList<>();
    for (int i = 0; i < 3 * LIMIT; i++) {
      flood.add(connectFrom(2));
    }
    assertTrue(legitimate.isOpen());
    assertEquals(
        flood.subList(2 * LIMIT + 1, 3 * LIMIT),
        flood.stream().filter(EmbeddedChannel::isOpen).toList());
  }

  @Test
  void closedConnectionsDoNotCount() throws Exception {
    EmbeddedChannel first = connectFrom(1);
    for (int i = 0; i < 3 * LIMIT; i++) {
      connectFrom(1).close().sync();
    }
    assertTrue(first.isOpen());
  }
}
