package io.skerry.storage.store;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.skerry.proto.types.BlockLayout;
import io.skerry.storage.testing.TestChunk;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DedicatedSegmentsTest {
  private static final TestChunk LARGE = TestChunk.random(1, 300_000, TestStore.BLOCK);

  @TempDir private Path dir;

  @Test
  void largeChunksShareSegmentsOnceTheDiskHasManyFiles() throws Exception {
    try (TestStore test = new TestStore(dir)) {
      Segments segments = test.store().segments();
      segments.setSegmentBytes(256 << 20);
      segments.setDedicatedLimits(LARGE.length(), 3); // more than one family holds
      for (int number = 0; number < 5; number++) {
        var _ = LARGE.storeIn(test.store(), TestStore.key(number), BlockLayout.LARGE_CHUNK_BYTES);
        long segment = test.location(number).segment();
        if (number < 3) {
          await().atMost(Duration.ofMinutes(1)).until(() -> segments.isSealed(segment));
        }
      }

      assertNotEquals(test.location(2).segment(), test.location(3).segment());
      assertEquals(test.location(3).segment(), test.location(4).segment());
      test.restart();
      for (int number = 0; number < 5; number++) {
        assertEquals(LARGE.run(0, TestStore.BLOCKS), test.read(number));
      }
    }
  }
}
