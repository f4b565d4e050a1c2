package io.skerry.client.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeFiles;
import io.skerry.client.fake.FakeStorage.Behavior;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests reads and writes in a namespace with compression enabled.
@Timeout(120)
final class CompressedContentTest {
  private static final String PATH = "/demo/file";

  private FakeCluster cluster;

  @SuppressWarnings("NullAway.Init")
  CompressedContentTest() {}

  @BeforeEach
  void start() throws Exception {
    cluster = new FakeCluster();
    cluster.files().enableCompression();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /// Returns alternating compressible and incompressible ranges.
  private static byte[] mixed(int length) {
    Random random = new Random(length);
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    for (int offset = 0; offset < length; offset += 50_000) {
      Arrays.fill(
          bytes, offset, Math.min(length, offset + 20_000 + random.nextInt(20_000)), (byte) offset);
    }
    return bytes;
  }

  private void write(byte[] content) throws Exception {
    CreateOptions options = CreateOptions.defaults().overwriting();
    try (FileWriter writer = cluster.skerry().files().create(PATH, options)) {
      writer.write(content);
    }
  }

  private byte[] read() throws Exception {
    try (FileReader reader = cluster.skerry().files().open(PATH)) {
      return reader.stream().readAllBytes();
    }
  }

  private long storedBytes() {
    return cluster.storages().get(2).allBlocks().stream().mapToLong(ByteString::size).sum();
  }

  @Test
  void compressionSavesSpaceAndSupportsRandomReads() throws Exception {
    for (int length : new int[] {1, 600, 4_097, 1_400_000}) {
      write(mixed(length));
      assertArrayEquals(mixed(length), read());
    }
    cluster.files().useLargeChunks();
    byte[] content = mixed(2_500_001);
    long before = storedBytes();
    write(content);
    assertTrue(
        storedBytes() - before < content.length * 3L / 4, "stored " + (storedBytes() - before));
    Random random = new Random(5);
    try (FileReader reader = cluster.skerry().files().open(PATH)) {
      for (int i = 0; i < 50; i++) {
        int from = random.nextInt(content.length - 70_000);
        byte[] part = new byte[1 + random.nextInt(70_000)];
        assertEquals(part.length, reader.read(from, part, 0, part.length));
        assertArrayEquals(Arrays.copyOfRange(content, from, from + part.length), part);
      }
    }
  }

  @Test
  void readsAcrossUnalignedExtents() throws Exception {
    byte[] content = mixed(300_000);
    write(content);
    CreateOptions options = CreateOptions.defaults().updating();
    try (FileEditor editor = cluster.skerry().files().edit(PATH, options)) {
      editor.write(300_000, content, 0, 99_999);
    }
    byte[] longer = Arrays.copyOf(content, 399_999);
    System.arraycopy(content, 0, longer, 300_000, 99_999);
    assertArrayEquals(longer, read());
  }

  @Test
  void detectsTruncatedBlocks() throws Exception {
    byte[] content = mixed(200_000);
    write(content);
    cluster.storages().get(0).truncateBlocks(1);
    cluster.storages().get(1).truncateBlocks(1_000);
    assertArrayEquals(content, read());
  }

  @Test
  void compressedUploadToleratesMismatchedReceipt() throws Exception {
    cluster.files().useLargeChunks();
    cluster.storages().get(1).setBehavior(Behavior.CORRUPTING);
    byte[] content = mixed(2_000_000);
    write(content);
    cluster.storages().get(1).setBehavior(Behavior.HEALTHY);
    assertArrayEquals(content, read());
  }

  @Test
  void onlySingleBlockInlineFilesAreCompressed() throws Exception {
    cluster.files().enableInline(3 * FakeFiles.BLOCK_BYTES, 3 * FakeFiles.BLOCK_BYTES);
    for (int length : new int[] {1, 3_000, FakeFiles.BLOCK_BYTES, 10_000}) {
      byte[] content = new byte[length];
      Arrays.fill(content, (byte) 'x');
      write(content);
      assertArrayEquals(content, read());
      int commits = cluster.files().commits().size();
      int encrypted =
          cluster.files().commits().get(commits - 1).getChunks(0).getCiphertext().size();
      assertEquals(
          length == 3_000 || length == 4_096, encrypted < length, length + ": " + encrypted);
    }
    cluster.files().enableInline(FakeFiles.BLOCK_BYTES, 0);
    byte[] notInlined = new byte[4_000];
    write(notInlined);
    assertArrayEquals(notInlined, read());
    assertTrue(cluster.storages().get(2).chunks() > 0);
  }
}
