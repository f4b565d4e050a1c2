package io.skerry.transport.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PartialFrameMeterTest {
  private static final int BUFFER_BYTES = 64 << 10;

  private final FairShareLimit memory = new FairShareLimit("memory", 1 << 30, (name, user) -> {});
  private final PartialFrameMeter meter = PartialFrameMeter.forTls();
  private final EmbeddedChannel channel = new EmbeddedChannel(meter);

  private long buffersChargedAfter(int... bytes) {
    ByteBuf buffer = Unpooled.buffer(BUFFER_BYTES);
    IntStream.of(bytes).forEach(buffer::writeByte);
    channel.writeInbound(buffer);
    return memory.used() / BUFFER_BYTES;
  }

  @Test
  void chargesWholeBuffersUntilTheFrameEnds() {
    meter.chargeTo(new UserConnection(channel, "alice", memory));
    assertEquals(1, buffersChargedAfter(23, 3, 3, 0));
    assertEquals(2, buffersChargedAfter(2, 7));
    assertEquals(1, buffersChargedAfter(7, 23));
    assertEquals(0, buffersChargedAfter(3, 3, 0, 0));
    assertEquals(1, buffersChargedAfter(23));
    channel.finishAndReleaseAll();
    assertEquals(0, memory.used());
  }
}
