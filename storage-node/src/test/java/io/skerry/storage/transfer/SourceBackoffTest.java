package io.skerry.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SourceBackoffTest {
  @Test
  void corruptSourceIsRetriedRarelyAndDelaysNoOther() {
    ChunkKey key = new ChunkKey(1, ChunkId.of(1, 1, 1));
    AtomicLong nanos = new AtomicLong();
    SourceBackoff backoff = new SourceBackoff(nanos::get);
    int reads = 0;
    for (int second = 0; second < 7_200; second++) {
      nanos.set(TimeUnit.SECONDS.toNanos(second));
      if (backoff.isDue(key, "s1")) {
        backoff.recordCorrupt(key, "s1");
        reads++;
      }
    }
    assertEquals(13, reads);
    assertTrue(backoff.isDue(key, "s2"));
  }
}
