package io.skerry.client.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.ContentLocation;
import io.skerry.client.CreateOptions;
import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileEditor;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.NewEntry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeFiles;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.proto.rpc.CommitFileRequest;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.types.ErrorCode;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests inline files, whose data travels in commit requests and open responses.
@Timeout(120)
final class InlineContentTest {
  private static final String PATH = "/demo/file";

  private static final int INLINE_THRESHOLD = 3 * FakeFiles.BLOCK_BYTES;

  private FakeCluster cluster;

  @SuppressWarnings("NullAway.Init")
  InlineContentTest() {}

  @BeforeEach
  void start() throws Exception {
    cluster = new FakeCluster();
    cluster.files().enableInline(INLINE_THRESHOLD, INLINE_THRESHOLD);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private void write(byte[] content) throws SkerryException {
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

  private int storedChunks() {
    return cluster.storages().get(0).chunks();
  }

  private List<NewChunk> lastCommit() {
    List<CommitFileRequest> commits = cluster.files().commits();
    return commits.get(commits.size() - 1).getChunksList();
  }

  @Test
  void smallFilesNeedNoStorageNode() throws Exception {
    cluster.storages().forEach(storage -> storage.setBehavior(Behavior.FAILING));
    for (int length : new int[] {1, 4_095, 4_096, 4_097, INLINE_THRESHOLD}) {
      byte[] content = bytes(length);
      write(content);
      assertArrayEquals(content, read());
      assertEquals(1, lastCommit().size());
      assertEquals(0, lastCommit().get(0).getReceiptsCount());
    }
    assertEquals(0, storedChunks());
  }

  @Test
  void readsRangeOfInlineFile() throws Exception {
    byte[] content = bytes(INLINE_THRESHOLD);
    write(content);
    try (FileReader reader = cluster.skerry().files().open(PATH)) {
      byte[] middle = new byte[5_000];
      assertEquals(middle.length, reader.read(4_000, middle, 0, middle.length));
      assertArrayEquals(Arrays.copyOfRange(content, 4_000, 9_000), middle);
      ContentLocation location = reader.locations(0, content.length).get(0);
      assertEquals(List.of(), location.nodes());
      assertFalse(location.hole(), "inline data must not be reported as a hole");
    }
  }

  @Test
  void p4InlineDataIsEncrypted() throws Exception {
    byte[] content = new byte[1_000];
    Arrays.fill(content, (byte) 'x');
    write(content);
    assertFalse(lastCommit().get(0).getCiphertext().toStringUtf8().contains("xxxx"));
  }

  @Test
  void largerFilesGoToStorageNodes() throws Exception {
    byte[] content = bytes(INLINE_THRESHOLD + 1);
    write(content);
    assertArrayEquals(content, read());
    assertEquals(1, storedChunks());
  }

  @Test
  void growingFileSpillsToStorageNodes() throws Exception {
    byte[] content = bytes(2 * INLINE_THRESHOLD);
    CreateOptions options = CreateOptions.defaults().overwriting();
    try (FileWriter writer = cluster.skerry().files().create(PATH, options)) {
      for (int offset = 0; offset < content.length; offset += 1_024) {
        writer.write(content, offset, 1_024);
        writer.sync();
      }
    }
    assertArrayEquals(content, read());
    assertEquals(INLINE_THRESHOLD / 1_024, storedChunks());
  }

  @Test
  void rejectedInlineDataFallsBackToStorageNodes() throws Exception {
    cluster.files().enableInline(INLINE_THRESHOLD, 0);
    byte[] content = bytes(5_000);
    write(content);
    assertArrayEquals(content, read());
    assertEquals(3, lastCommit().get(0).getReceiptsCount());
  }

  @Test
  void smallWritesToLargeFileAreNotInlined() throws Exception {
    byte[] head = bytes(100);
    try (FileEditor editor =
        cluster.skerry().files().edit(PATH, CreateOptions.defaults().updating())) {
      editor.write(0, head, 0, head.length);
      editor.write(1_000_000, head, 0, head.length);
    }
    assertEquals(2, storedChunks());
    byte[] content = read();
    assertArrayEquals(head, Arrays.copyOf(content, head.length));
    assertArrayEquals(head, Arrays.copyOfRange(content, 1_000_000, content.length));
  }

  @Test
  void corruptInlineDataIsNeverReturned() throws Exception {
    write(bytes(5_000));
    cluster.files().corruptInline();
    SkerryException failure = assertThrows(SkerryException.class, this::read);
    assertEquals(ErrorCode.CHECKSUM_MISMATCH, failure.errorCode());
    assertTrue(
        String.valueOf(failure.getMessage()).contains("corrupt inline data"), failure.getMessage());
  }

  @Test
  void batchFallsBackToStorageNodesInOrder() throws Exception {
    cluster.files().enableInline(INLINE_THRESHOLD, 1_000);
    EntryAttributes mode = EntryAttributes.ofMode(0644);
    List<Integer> sizes = List.of(10, 5_000, 20);
    List<NewEntry> entries =
        sizes.stream()
            .map(size -> NewEntry.file(PATH + size, ByteBuffer.wrap(bytes(size)), mode))
            .toList();
    for (CreateOutcome outcome : cluster.skerry().files().createAll(entries)) {
      assertEquals(CreateOutcome.Created.class, outcome.getClass());
    }
    List<NewChunk> chunks = cluster.files().commits().stream().map(it -> it.getChunks(0)).toList();
    assertEquals(sizes, chunks.stream().map(NewChunk::getLength).toList());
    assertEquals(
        List.of(false, true, true), chunks.stream().map(it -> it.getReceiptsCount() > 0).toList());
  }
}
