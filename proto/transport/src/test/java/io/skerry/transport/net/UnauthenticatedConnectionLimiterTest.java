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
  private static final int ALLOWED = 100;
  private final UnauthenticatedConnectionLimiter strangers =
      new UnauthenticatedConnectionLimiter(() -> ALLOWED);

  private EmbeddedChannel from(int host) throws UnknownHostException {
    return new EmbeddedChannel(
        strangers.newHandler(InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) host})));
  }

  @Test
  void whoHasMostLosesHisOldest() throws Exception {
    EmbeddedChannel modest = from(1);
    List<EmbeddedChannel> flood = new ArrayList<>();
    for (int i = 0; i < 3 * ALLOWED; i++) {
      flood.add(from(2));
    }
    assertTrue(modest.isOpen());
    assertEquals(
        flood.subList(2 * ALLOWED + 1, 3 * ALLOWED),
        flood.stream().filter(EmbeddedChannel::isOpen).toList());
  }

  @Test
  void thoseThatHaveEndedDoNotCount() throws Exception {
    EmbeddedChannel first = from(1);
    for (int i = 0; i < 3 * ALLOWED; i++) {
      from(1).close().sync();
    }
    assertTrue(first.isOpen());
  }
}
