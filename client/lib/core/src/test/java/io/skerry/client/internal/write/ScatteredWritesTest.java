package io.skerry.client.internal.write;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeStorage;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.proto.rpc.CommitFileRequest;
import io.skerry.proto.rpc.Extent;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.rpc.OpenFileReply;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Small scattered writes share chunks, and interleaved reads force a commit only when necessary.
@Timeout(120)
final class ScatteredWritesTest {
  private static final String PATH = "/demo/file";
  private static final int PAGE = 8_192;

  private final FakeCluster cluster = new FakeCluster();
  private final Random random = new Random(3);
  private byte[] expected = new byte[0];

  ScatteredWritesTest() throws Exception {}

  @AfterEach
  void stop() {
    cluster.close();
  }

  private FileEditor edit() throws SkerryException {
    return cluster.skerry().files().edit(PATH, CreateOptions.defaults().updating());
  }

  private void write(FileEditor editor, int offset, int length) throws SkerryException {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    editor.write(offset, bytes, 0, length);
    expected = Arrays.copyOf(expected, Math.max(expected.length, offset + length));
    System.arraycopy(bytes, 0, expected, offset, length);
  }

  private void assertReads(FileEditor editor, int offset, int length) throws SkerryException {
    byte[] read = new byte[length];
    assertEquals(length, editor.read(offset, read, 0, length));
    assertArrayEquals(Arrays.copyOfRange(expected, offset, offset + length), read);
  }

  private List<NewChunk> chunks() {
    return cluster.files().commits().stream().flatMap(it -> it.getChunksList().stream()).toList();
  }

  private static int extents(CommitFileRequest commit) {
    return commit.getChunksList().stream().mapToInt(chunk -> 1 + chunk.getMappingsCount()).sum();
  }

  @Test
  void scatteredPagesArePackedIntoFrames() throws Exception {
    try (FileEditor editor = edit()) {
      for (int page = 0; page < 70; page++) {
        write(editor, page * 37 % 70 * 2 * PAGE, PAGE);
        write(editor, page, 0);
      }
      assertReads(editor, 0, expected.length);
    }

    assertEquals(List.of(31, 31, 5), chunks().stream().map(NewChunk::getMappingsCount).toList());
  }

  @Test
  void chunkWithExtentMappingsIsLimitedToOneFrame() throws Exception {
    cluster.files().useLargeChunks();
    try (FileEditor editor = edit()) {
      write(editor, 0, 1);
      for (int page = 1; page <= 100; page++) {
        write(editor, page * PAGE, PAGE);
      }
      write(editor, 2, 1);
      assertReads(editor, 0, expected.length);
    }

    assertEquals(
        List.of(32 * PAGE, 68 * PAGE + 1, 1), chunks().stream().map(NewChunk::getLength).toList());
  }

  @Test
  void p1RetriedChunkKeepsExtentMappings() throws Exception {
    List<FakeStorage> failing = cluster.storages().subList(0, 2);
    failing.forEach(node -> node.setBehavior(Behavior.FAILING));
    try (FileEditor editor = edit()) {
      for (int page = 0; page < 33; page++) {
        write(editor, 2 * page * PAGE, PAGE); // the last write starts the upload
      }
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> failing.stream().allMatch(node -> node.rejectedWrites() > 0));
      failing.forEach(node -> node.setBehavior(Behavior.HEALTHY));

      assertReads(editor, 0, expected.length);
    }

    assertEquals(31, chunks().get(0).getMappingsCount());
    assertTrue(chunks().get(0).getChunk().getLow() > 1);
  }

  @Test
  void extentMappingsCountTowardCommitLimit() throws Exception {
    try (FileEditor editor = edit()) {
      for (int i = 0; i < 2_500; i++) {
        write(editor, 2 * i, 1);
      }
      assertReads(editor, 0, expected.length);
    }

    assertEquals(
        List.of(2_001, 499),
        cluster.files().commits().stream().map(ScatteredWritesTest::extents).toList());
  }

  @Test
  void writeBeyondInlineThresholdMovesDataToStorageNodes() throws Exception {
    cluster.files().enableInline(1_000, 1_000);
    try (FileEditor editor = edit()) {
      write(editor, 0, 10);
      write(editor, 20, 10);
      write(editor, 5_000, 10);
      write(editor, 40, 10);
      assertReads(editor, 0, expected.length);
    }

    assertEquals(List.of(0, 0, 1), chunks().stream().map(NewChunk::getMappingsCount).toList());
    assertEquals(List.of(), chunks().stream().filter(it -> !it.getCiphertext().isEmpty()).toList());
  }

  @Test
  void onlyReadsOfDirtyRangesOrPastEofForceCommit() throws Exception {
    try (FileEditor editor = edit()) {
      write(editor, 10 * PAGE, PAGE);
      editor.sync();

      write(editor, PAGE, PAGE);
      assertReads(editor, 0, PAGE);
      assertReads(editor, 2 * PAGE, 9 * PAGE);
      assertEquals(1, cluster.files().commits().size());
      assertReads(editor, 1, PAGE);
      assertEquals(2, cluster.files().commits().size());

      write(editor, 20 * PAGE, PAGE);
      assertReads(editor, 10 * PAGE + 1, PAGE);
      assertEquals(3, cluster.files().commits().size());
    }
  }

  @Test
  void p2ReadSeesDataCommittedByOverlappingWrite() throws Exception {
    try (FileEditor editor = edit()) {
      write(editor, 10 * PAGE, PAGE);
      assertReads(editor, 0, PAGE);

      write(editor, 0, PAGE);
      write(editor, 2 * PAGE, PAGE);
      write(editor, 2 * PAGE, PAGE);

      assertReads(editor, 0, PAGE);
      assertEquals(2, cluster.files().commits().size());
    }
  }

  @Test
  void deferredCommitDoesNotStrandEditorOnSupersededVersion() throws Exception {
    try (FileEditor editor = edit()) {
      for (int page = 0; page < 10; page++) {
        write(editor, 2 * page * PAGE, PAGE);
      }
      cluster.files().rewriteOpenReplies(ScatteredWritesTest::firstExtent);
      assertReads(editor, 0, PAGE);
      try (FileEditor other = edit()) {
        write(other, 15 * PAGE, PAGE);
      }

      write(editor, PAGE, PAGE);

      assertReads(editor, 18 * PAGE, PAGE);
    }
  }

  private static OpenFileReply.Builder firstExtent(OpenFileReply.Builder all) {
    Extent first = all.getExtents(0);
    return all.setMoreExtents(all.getExtentsCount() > 1).clearExtents().addExtents(first);
  }
}
