package io.skerry.client.internal.blockcache;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeFiles;
import io.skerry.client.fake.FakeStorage;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.client.internal.crypto.ContentKey;
import io.skerry.client.internal.layout.ExtentPage.LocatedExtent;
import io.skerry.client.internal.layout.FileRange;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.layout.WriteQuorum;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Randomly read blocks are cached in memory. A hit requires the file key and a recent grant.
@Timeout(120)
final class MemoryBlockCacheTest {
  private static final String PATH = "/demo/file";
  private static final int BLOCK = FakeFiles.BLOCK_BYTES;
  private static final int OFFSET = 1_234_567;

  private final FakeCluster cluster = new FakeCluster();
  private final Skerry skerry = Skerry.connect(cluster.config().withBlockCacheBytes(8 << 20));
  private final byte[] content = new byte[1_500_000];

  MemoryBlockCacheTest() throws Exception {}

  @AfterEach
  void stop() {
    skerry.close();
    cluster.close();
  }

  private void write(int seed) throws SkerryException {
    new Random(seed).nextBytes(content);
    CreateOptions options = CreateOptions.defaults().overwriting();
    try (FileWriter writer = cluster.skerry().files().create(PATH, options)) {
      writer.write(content);
    }
  }

  private void assertReads(FileReader reader, int position, int length) throws SkerryException {
    byte[] read = new byte[length];
    assertEquals(length, reader.read(position, read, 0, length));
    assertArrayEquals(Arrays.copyOfRange(content, position, position + length), read);
  }

  private void assertReads(int position, int length) throws SkerryException {
    try (FileReader reader = skerry.files().open(PATH)) {
      assertReads(reader, position, length);
    }
  }

  private int reads() {
    return cluster.storages().stream().mapToInt(FakeStorage::reads).sum();
  }

  @Test
  void servesCachedBlocksUntilFileIsReplaced() throws Exception {
    write(1);
    assertReads(OFFSET, 20_000);
    assertReads(content.length - 10, 10);
    cluster.storages().forEach(storage -> storage.setBehavior(Behavior.FAILING));
    assertReads(OFFSET + 9_000, 10_000);
    assertReads(content.length - 20, 20);

    cluster.storages().forEach(storage -> storage.setBehavior(Behavior.HEALTHY));
    write(2);
    assertReads(OFFSET, 20_000);
  }

  @Test
  void sequentialAndLargeReadsAreNotCached() throws Exception {
    write(1);
    try (FileReader reader = skerry.files().open(PATH)) {
      assertArrayEquals(content, reader.stream().readAllBytes());
      assertReads(reader, 0, content.length);
      for (int position = 0; position < content.length; position += 100_000) {
        assertReads(reader, position, 100_000);
      }
    }
    int before = reads();
    assertReads(OFFSET, 10);
    assertTrue(reads() > before);
  }

  @Test
  void cachedBlocksRequireFileKey() throws Exception {
    write(1);
    assertReads(OFFSET, 10);
    ByteString wrongKey = ByteString.copyFrom(new byte[32]);
    cluster
        .files()
        .rewriteOpenReplies(
            reply -> reply.setKeys(0, reply.getKeys(0).toBuilder().setKey(wrongKey)));
    assertThrows(SkerryException.class, () -> assertReads(OFFSET, 10));
  }

  private static FileRange block(int number, Duration grantedAgo) {
    long granted = SuspendAwareClock.nanos() - grantedAgo.toNanos();
    LocatedChunk chunk =
        new LocatedChunk(
            0,
            new ChunkId(1, 1),
            1,
            1,
            List.of(),
            granted,
            Optional.empty(),
            Optional.empty(),
            WriteQuorum.of(0));
    ContentKey key = new ContentKey(ByteString.EMPTY);
    LocatedExtent extent =
        new LocatedExtent(0, 1 << 20, 0, 1 << 20, chunk, key, ChunkSalt.NONE, BLOCK);
    return new FileRange((long) number * BLOCK, BLOCK, Optional.of(extent));
  }

  @Test
  void enforcesCapacityAndGrantExpiry() {
    MemoryBlockCache cache = MemoryBlockCache.of(20L * BLOCK).orElseThrow();
    for (int i = 0; i < 100; i++) {
      cache.put(block(i, Duration.ZERO), List.of(ByteBuffer.allocate(BLOCK)));
    }
    int[] cached =
        IntStream.range(0, 100)
            .filter(i -> cache.read(block(i, Duration.ZERO), i).isPresent())
            .toArray();
    assertTrue(cached.length > 10 && cached.length < 20, Arrays.toString(cached));
    assertFalse(cache.read(block(cached[0], Duration.ofSeconds(21)), cached[0]).isPresent());
  }
}
