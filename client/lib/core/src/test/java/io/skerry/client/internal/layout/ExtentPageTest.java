package io.skerry.client.internal.layout;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.client.internal.crypto.ContentKey;
import io.skerry.client.internal.crypto.InlineBlocks;
import io.skerry.client.internal.layout.ExtentPage.LocatedExtent;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ExtentPageTest {
  private static final long STORED = 0;
  private static final long INLINE = 10;
  private static final long HOLE = 20;

  @Test
  void grantAgeAffectsOnlyExtentsOnStorageNodes() {
    assertTrue(pageWithAge(0).canRead(STORED));

    assertFalse(pageWithAge(21).canRead(STORED));
    assertTrue(pageWithAge(21).canRead(INLINE));
    assertTrue(pageWithAge(21).canRead(HOLE));
    assertFalse(pageWithAge(0).expired().canRead(INLINE));
  }

  private static ExtentPage pageWithAge(int seconds) {
    LocatedChunk stored = LocatedChunk.unavailable(ChunkId.of(1, 1, 1));
    LocatedChunk inline = stored.with(new InlineBlocks(ByteString.EMPTY));
    ContentKey key = new ContentKey(ByteString.copyFrom(new byte[32]));
    NavigableMap<Long, LocatedExtent> extents = new TreeMap<>();
    extents.put(STORED, new LocatedExtent(STORED, 10, 0, 10, stored, key, ChunkSalt.NONE, 4096));
    extents.put(INLINE, new LocatedExtent(INLINE, 10, 0, 10, inline, key, ChunkSalt.NONE, 4096));
    long granted = SuspendAwareClock.nanos() - TimeUnit.SECONDS.toNanos(seconds);
    return new ExtentPage(0, 30, extents, granted, List.of(), ByteString.EMPTY, 0);
  }
}
