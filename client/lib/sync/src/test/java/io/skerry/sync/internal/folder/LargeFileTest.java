package io.skerry.sync.internal.folder;

import static io.skerry.sync.internal.folder.TestFolder.ATTRIBUTES;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumingThat;

import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskBackend;
import io.skerry.sync.Scan;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.PieceIndex;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.state.AgreedContent;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The cost and the safety of copying large files between real folders.
@ResourceLock(TestFolder.LOCK)
class LargeFileTest {
  private static final int MIB = 1 << 20;
  private static final Path COUNTERS = Path.of("/proc/thread-self/io");
  private static final byte[] OLD = TestFolder.random(10 * MIB);
  private static final Layout OLD_LAYOUT = Chunker.split(OLD);
  private static final PieceIndex PIECES = new PieceIndex(OLD_LAYOUT);

  @TempDir Path temp;
  private TestFolder folder;
  private Path file;
  private Entry basis;

  @BeforeEach
  void open() throws IOException {
    folder = new TestFolder(temp.resolve("folder"));
    file = Files.write(folder.root.resolve("f"), OLD);
    basis = folder.endpoint.stat("f").withDigest(OLD_LAYOUT.fingerprint());
  }

  @AfterEach
  void close() {
    folder.close();
  }

  /// Includes the bytes that the kernel has copied for this thread.
  private static long bytesRead() throws IOException {
    return Files.exists(COUNTERS)
        ? Long.parseLong(Files.readAllLines(COUNTERS).get(0).substring("rchar: ".length()))
        : 0;
  }

  private void assertRead(long since, long limit) throws IOException {
    long read = bytesRead() - since;
    try (Descriptor root = DiskBackend.LINUX.openRoot(temp, "")) {
      assumingThat(root.hasConclusiveStamp(), () -> assertTrue(read < limit, read + " bytes"));
    }
  }

  private Sink replacement() throws IOException {
    return folder.endpoint.create("f", basis, ATTRIBUTES, "tag");
  }

  private void edit() throws IOException {
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      channel.write(ByteBuffer.wrap(new byte[] {(byte) ~OLD[5]}), 5);
    }
  }

  @Test
  void eachSideReadsAFileOnce() throws IOException {
    byte[] bytes = TestFolder.random(40 * MIB); // Two sections.
    try (TestFolder sender = new TestFolder(temp.resolve("sender"));
        TestFolder receiver = new TestFolder(temp.resolve("receiver"));
        SyncState state = SyncState.inMemory()) {
      sender.write("loads-classes", "x");
      sender.pairWith(receiver, state).sync(Scan.RETRY);
      for (int round = 0; round < 2; round++) {
        Files.setLastModifiedTime(
            Files.write(sender.root.resolve("f"), bytes), FileTime.fromMillis(round));
        long before = bytesRead();
        assertEquals(List.of(), sender.pairWith(receiver, state).sync(Scan.RETRY).problems());
        assertRead(before, (round + 1L) * bytes.length + 12 * MIB);
        assertArrayEquals(bytes, Files.readAllBytes(receiver.root.resolve("f")));
        Layout layout = Chunker.split(bytes);
        assertEquals(new AgreedContent(layout, layout, Optional.empty()), state.content("f"));
        bytes = Arrays.copyOf(bytes, bytes.length + 1024);
        System.arraycopy(bytes, 15 * MIB, bytes, 15 * MIB + 1024, 25 * MIB);
      }
    }
  }

  /// False digests reveal which pieces were not hashed.
  @Test
  void reusedPiecesAreNotHashed() throws IOException {
    Digest mark = new Digest(1, 2, 3, 4);
    Layout marked =
        new Layout(
            OLD_LAYOUT.segments().stream()
                .map(piece -> new Layout.Segment(mark, 0, piece.length()))
                .toList());
    try (Sink sink = replacement()) {
      assertTrue(sink.reuse("f", basis, new PieceIndex(marked), 0, MIB));
      sink.write(OLD, 0, 1024);
      assertTrue(sink.reuse("f", basis, new PieceIndex(marked), MIB, 9 * MIB));
      long hashed =
          sink.commit().layout().segments().stream()
              .filter(piece -> !piece.object().equals(mark))
              .mapToLong(Layout.Segment::length)
              .sum();
      assertTrue(hashed < MIB, hashed + " bytes");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {MIB, 9 * MIB})
  void editDuringTheCopyLeavesNothingToResume(int length) throws IOException {
    try (FileSink sink = (FileSink) replacement();
        Descriptor root = DiskBackend.LINUX.openRoot(folder.root, "");
        FileSource source = FileSource.open(root, "f", basis)) {
      sink.write(OLD, 0, 3);
      edit();
      assertThrows(StaleEntryException.class, () -> sink.copy(source, 3, length));
      assertEquals(3, sink.position());
      sink.skip(10);
    }
    try (Sink sink = folder.endpoint.create("f", folder.observe("f"), ATTRIBUTES, "tag")) {
      sink.commit();
    }
    assertArrayEquals(Arrays.copyOf(Arrays.copyOf(OLD, 3), 13), Files.readAllBytes(file));
  }

  @Test
  void editAfterTheCopyIsNeitherReusedNorReplaced() throws IOException {
    try (Sink sink = replacement()) {
      assertTrue(sink.reuse("f", basis, PIECES, 0, 9 * MIB));
      edit();
      assertFalse(sink.reuse("f", basis, PIECES, 0, 9 * MIB));
      assertThrows(StaleEntryException.class, sink::commit);
    }
    assertEquals(5, Arrays.mismatch(OLD, Files.readAllBytes(file)));
  }

  /// A write that is in progress has already set the stamp.
  @Test
  void stampOfAFileWithAWriterIsNotTrusted() throws IOException {
    edit();
    basis = folder.endpoint.stat("f").withDigest(OLD_LAYOUT.fingerprint());
    try (FileChannel writer = FileChannel.open(file, READ, WRITE);
        Source source = folder.endpoint.open("f", basis);
        Sink sink = replacement()) {
      assertEquals(Optional.empty(), source.identity());
      assertFalse(sink.reuse("f", basis, PIECES, 0, writer.size()));
      assertThrows(StaleEntryException.class, sink::commit);
    }
  }

  @Test
  void copiedRangesKeepTheirHolesAndAreResumed() throws Exception {
    folder.shell("truncate -s 1M f; truncate -s 6M f; echo middle >> f; truncate -s 12M f");
    basis = folder.observe("f");
    byte[] old = Files.readAllBytes(file);
    try (Sink sink = replacement()) {
      sink.write(old, 0, 7);
      assertTrue(sink.reuse("f", basis, PieceIndex.EMPTY, 7, old.length - 9));
      sink.skip(1);
    }
    folder.reopen();
    try (Sink sink = replacement()) {
      assertEquals(old.length - 1, sink.position());
      sink.skip(1);
      assertEquals(Chunker.split(old), sink.commit().layout());
    }
    assertArrayEquals(old, Files.readAllBytes(file));
    assertTrue(Long.parseLong(folder.shell("stat -c %b f")) < 2 * MIB / 512);
  }
}
