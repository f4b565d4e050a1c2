package io.skerry.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.disks.DiskSet;
import io.skerry.storage.testing.TestChunk;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Large chunks are written with direct I/O unless `bufferedWrites` is set.
final class BufferedWritesTest {
  private static final int BLOCK = 64 * 1024;
  private static final int BLOCKS = 40;

  @TempDir private Path dir;

  private DiskSet open(boolean buffered) throws StartRefusedException {
    DiskSet.Spec spec =
        new DiskSet.Spec("c1", "s1", List.of(dir), 0, 1, 60, buffered, StoreResources.SMALL);
    return DiskSet.open(spec, Clock.systemUTC());
  }

  private static boolean usesDirectWrites(DataDirectory data) {
    return data.store().database().use(handles -> handles.dedicatedIo().useDirectWrites());
  }

  @Test
  void bufferedChunkIsReadableAfterSwitchToDirectIo() throws Exception {
    ChunkKey key = new ChunkKey(9, ChunkId.of(77, 1, 1));
    TestChunk chunk = TestChunk.random(1, BLOCKS * BLOCK, BLOCK);
    try (DiskSet disks = open(/* buffered= */ true)) {
      chunk.storeIn(disks.store(), key);
      Segments segments = disks.directories().getFirst().store().segments();
      SegmentWriter writer = segments.acquireForLargeChunk();
      segments.release(writer, /* recorded= */ true);
      assertTrue(writer.isShared());
      assertFalse(usesDirectWrites(disks.directories().getFirst()));
    }
    try (DiskSet disks = open(/* buffered= */ false)) {
      DataDirectory data = disks.directories().getFirst();
      boolean direct = usesDirectWrites(data);
      assertEquals(
          data.tryDirectWrites(), direct, "direct I/O is used if the file system supports it");
      ChunkRecord found = disks.store().find(key).orElseThrow();
      assertEquals(chunk.run(0, BLOCKS), disks.store().read(found, 0, BLOCKS));
    }
  }
}
