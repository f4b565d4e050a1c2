package io.skerry.transfer.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ZipWriterTest {
  private static final Instant TIME = Instant.parse("2024-02-29T12:34:57Z");

  @Test
  void streamingAndIndexedReadersAgreeAroundBlockBoundaries(@TempDir Path temp) throws IOException {
    Path archive = temp.resolve("a.zip");
    List<Integer> sizes = List.of(0, 1, 65_534, 65_535, 65_536, 131_070);
    try (OutputStream out = Files.newOutputStream(archive);
        ZipWriter zip = new ZipWriter(out)) {
      zip.addDirectory("é", TIME);
      for (int size : sizes) {
        zip.addFile("é/" + size, TIME, false, size, new ByteArrayInputStream(random(size)));
      }
      zip.finish();
    }

    try (ZipFile indexed = new ZipFile(archive.toFile());
        ZipInputStream stream = new ZipInputStream(Files.newInputStream(archive))) {
      assertEquals("é/", Objects.requireNonNull(stream.getNextEntry()).getName());
      for (int size : sizes) {
        ZipEntry streamed = Objects.requireNonNull(stream.getNextEntry());
        ZipEntry entry = indexed.getEntry("é/" + size);
        assertArrayEquals(random(size), stream.readAllBytes()); // verifies the descriptor
        assertArrayEquals(random(size), indexed.getInputStream(entry).readAllBytes());
        assertEquals(streamed.getCrc(), entry.getCrc());
        assertEquals(TIME, entry.getLastModifiedTime().toInstant());
      }
      assertNull(stream.getNextEntry());
    }
  }

  @Test
  void usesZip64ForSizesOffsetsAndCounts(@TempDir Path temp) throws IOException {
    Path archive = temp.resolve("a.zip");
    long size = (1L << 32) + 1;
    try (RandomAccessFile file = new RandomAccessFile(archive.toFile(), "rw");
        SparseOutput out = new SparseOutput(file);
        ZipWriter zip = new ZipWriter(out)) {
      zip.addFile("large", TIME, false, size, out.skippedContent(size));
      for (int i = 0; i < 65_536; i++) {
        zip.addDirectory("d" + i, TIME);
      }
      zip.addFile("last", TIME, false, 9, new ByteArrayInputStream(random(9)));
      zip.finish();
    }

    try (ZipFile zip = new ZipFile(archive.toFile())) {
      assertEquals(65_538, zip.size());
      assertEquals(size, zip.getEntry("large").getSize());
      assertArrayEquals(random(9), zip.getInputStream(zip.getEntry("last")).readAllBytes());
    }
  }

  @Test
  void failureLeavesNoValidArchive(@TempDir Path temp) throws IOException {
    Path archive = temp.resolve("a.zip");
    try (OutputStream out = Files.newOutputStream(archive);
        ZipWriter zip = new ZipWriter(out)) {
      InputStream tooShort = new ByteArrayInputStream(random(400_000));
      assertThrows(IOException.class, () -> zip.addFile("f", TIME, false, 400_001, tooShort));
    }
    assertThrows(ZipException.class, () -> new ZipFile(archive.toFile()).close());
  }

  @Test
  void unsafeNamesAreEscapedAndStayDistinct() {
    assertEquals("C%3A/..%5Ca/..%20/.%2E/a%0A", TreeArchive.safePath("C:/..\\a/.. /../a\n"));
    assertEquals("100%/a%20b/.git", TreeArchive.safePath("100%/a%20b/.git"));
    List<String> names = new ArrayList<>(List.of(""));
    for (int i = 0; names.get(i).length() < 5; i++) {
      for (char next : "%25E0. \\C".toCharArray()) {
        names.add(names.get(i) + next);
      }
    }
    assertEquals(names.size(), names.stream().map(TreeArchive::safePath).distinct().count());
  }

  private static byte[] random(int size) {
    byte[] data = new byte[size];
    new Random(size).nextBytes(data);
    return data;
  }

  /// Leaves a hole in place of most of one large file.
  private static final class SparseOutput extends OutputStream {
    private final RandomAccessFile file;
    private long unread;

    SparseOutput(RandomAccessFile file) {
      this.file = file;
    }

    InputStream skippedContent(long size) {
      unread = size;
      return new InputStream() {
        @Override
        public int read() {
          return 0;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) {
          unread -= length;
          return length;
        }
      };
    }

    @Override
    public void write(int value) throws IOException {
      file.write(value);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (unread > 0 && file.getFilePointer() > 0) {
        file.seek(file.getFilePointer() + length);
      } else {
        file.write(bytes, offset, length);
      }
    }
  }
}
