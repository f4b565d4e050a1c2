package io.skerry.testkit.contract;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skerry.testkit.contract.AdapterException.Reason;
import io.skerry.testkit.contract.AttributeAdapter.Kind;
import io.skerry.testkit.contract.AttributeAdapter.Status;
import io.skerry.testkit.contract.FileSystemAdapter.Mode;
import java.time.Instant;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.function.Executable;

/// Contract tests for file data and attributes, plus helpers shared by the other contract suites.
public abstract class FileContract {
  private static final Set<Reason> NON_DIRECTORY_PARENT_ERRORS =
      EnumSet.of(Reason.NOT_A_DIRECTORY, Reason.MISSING);

  private Optional<FileSystemAdapter> opened = Optional.empty();

  /// Creates an empty directory that all users can traverse and returns an adapter rooted at it.
  protected abstract FileSystemAdapter createAdapter(String directory) throws Exception;

  /// Returns whether file names may contain any Unicode character, regardless of the system locale.
  protected boolean supportsUnicodeNames() {
    return true;
  }

  @BeforeEach
  void createTestDirectory(TestInfo test) throws Exception {
    opened = Optional.of(createAdapter(directory(test)));
  }

  static String directory(TestInfo test) {
    return test.getTestMethod().orElseThrow().getName();
  }

  protected final FileSystemAdapter fs() {
    return opened.orElseThrow();
  }

  static void assertFails(Reason reason, Executable call) {
    AdapterException failure = assertThrows(AdapterException.class, call);
    assertEquals(reason, failure.reason(), failure::toString);
  }

  static byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  final void write(String path, byte[] content) throws AdapterException {
    try (OpenFile file = fs().open(path, Mode.REPLACE)) {
      file.write(0, content);
    }
  }

  final byte[] read(String path) throws AdapterException {
    return read(fs(), path);
  }

  static byte[] read(FileSystemAdapter adapter, String path) throws AdapterException {
    try (OpenFile file = adapter.open(path, Mode.READ)) {
      return file.read(0, Math.toIntExact(file.size()) + 1);
    }
  }

  final Status status(String path) throws AdapterException {
    return fs().attributes().status(path, /* follow= */ false);
  }

  @Test
  void readsBackWrittenData() throws Exception {
    for (int length : new int[] {0, 1, 65_537, 700_000}) {
      write("file", bytes(length));
      assertEquals(length, status("file").size());
      assertArrayEquals(bytes(length), read("file"));
    }
    write("file", bytes(10));
    assertArrayEquals(bytes(10), read("file"));
  }

  @Test
  void exclusiveCreateFailsIfNameExists() throws Exception {
    fs().open("file", Mode.CREATE_NEW).close();
    assertEquals(0, status("file").size());
    assertFails(Reason.EXISTS, () -> fs().open("file", Mode.CREATE_NEW));
    fs().makeDirectory("directory");
    assertFails(Reason.EXISTS, () -> fs().open("directory", Mode.CREATE_NEW));
    fs().links().createSymbolic("dangling", "nowhere");
    assertFails(Reason.EXISTS, () -> fs().open("dangling", Mode.CREATE_NEW));
  }

  @Test
  void openFailsForMissingPath() throws Exception {
    assertFails(Reason.MISSING, () -> fs().open("file", Mode.READ));
    assertFails(Reason.MISSING, () -> fs().open("file", Mode.UPDATE));
    assertFails(Reason.MISSING, () -> fs().open("no/file", Mode.CREATE));
    assertFails(Reason.MISSING, () -> fs().open("no/file", Mode.CREATE_NEW));
    assertFails(Reason.MISSING, () -> status("file"));
    assertEquals(0, fs().list("").size());
  }

  @Test
  void fileCannotBeUsedAsDirectory() throws Exception {
    write("file", bytes(1));
    assertFails(Reason.NOT_A_DIRECTORY, () -> read("file/below"));
    AdapterException failure = assertThrows(AdapterException.class, () -> status("file/below"));
    // The JDK's provider reports either error, depending on its version.
    assertTrue(NON_DIRECTORY_PARENT_ERRORS.contains(failure.reason()), failure::toString);
    assertFails(Reason.NOT_A_DIRECTORY, () -> write("file/below", bytes(1)));
    assertFails(Reason.NOT_A_DIRECTORY, () -> fs().makeDirectory("file/below"));
    assertFails(Reason.NOT_A_DIRECTORY, () -> fs().list("file"));
  }

  @Test
  void directoryCannotBeOpenedAsFile() throws Exception {
    fs().makeDirectory("directory");
    assertFails(Reason.IS_A_DIRECTORY, () -> fs().open("directory", Mode.UPDATE));
    assertFails(Reason.IS_A_DIRECTORY, () -> fs().open("directory", Mode.REPLACE));
    assertFails(Reason.IS_A_DIRECTORY, () -> fs().open("directory", Mode.APPEND));
    assertFails(Reason.IS_A_DIRECTORY, () -> read("directory"));
  }

  @Test
  void handleReadsItsOwnWrites() throws Exception {
    byte[] expected = bytes(200_000);
    write("file", expected);
    try (OpenFile file = fs().open("file", Mode.UPDATE)) {
      byte[] patch = bytes(100);
      for (int offset : new int[] {150_000, 0, 50, 150_050, 199_950}) {
        file.write(offset, patch);
        expected = Arrays.copyOf(expected, Math.max(expected.length, offset + patch.length));
        System.arraycopy(patch, 0, expected, offset, patch.length);
      }
      assertEquals(200_050, file.size());
      assertArrayEquals(expected, file.read(0, 300_000));
      file.write(10, new byte[5]);
      Arrays.fill(expected, 10, 15, (byte) 0);
      assertArrayEquals(Arrays.copyOf(expected, 20), file.read(0, 20));
    }
    assertArrayEquals(expected, read("file"));
  }

  @Test
  void openWithReplaceTruncatesFile() throws Exception {
    write("file", bytes(1_000));
    try (OpenFile file = fs().open("file", Mode.REPLACE)) {
      assertEquals(0, file.size());
      assertEquals(0, file.read(0, 10).length);
      file.write(5, bytes(5));
      assertEquals(10, file.size());
    }
    byte[] expected = new byte[10];
    System.arraycopy(bytes(5), 0, expected, 5, 5);
    assertArrayEquals(expected, read("file"));
  }

  @Test
  void randomWritesMatchInMemoryModel(TestReporter reporter) {
    long seed = Long.getLong("seed", System.nanoTime());
    reporter.publishEntry("seed", String.valueOf(seed));
    try {
      writeAtRandom(new Random(seed));
      // let an adapter's assumption failures propagate
    } catch (AssertionError | AdapterException e) {
      throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
    }
  }

  private void writeAtRandom(Random random) throws AdapterException {
    byte[] expected = new byte[0];
    try (OpenFile file = fs().open("file", Mode.CREATE)) {
      for (int i = 0; i < 40; i++) {
        int offset = random.nextInt(400_000);
        byte[] data = bytes(1 + random.nextInt(i % 8 == 0 ? 300_000 : 3_000));
        file.write(offset, data);
        expected = Arrays.copyOf(expected, Math.max(expected.length, offset + data.length));
        System.arraycopy(data, 0, expected, offset, data.length);
        int from = random.nextInt(expected.length);
        int to = Math.min(expected.length, from + 20_000);
        assertArrayEquals(Arrays.copyOfRange(expected, from, to), file.read(from, to - from));
        if (i % 13 == 7) {
          int size = random.nextInt(expected.length);
          file.truncate(size);
          expected = Arrays.copyOf(expected, size);
        }
      }
      assertArrayEquals(expected, file.read(0, expected.length + 1));
    }
    assertArrayEquals(expected, read("file"));
  }

  @Test
  void holesReadAsZerosAndReadsStopAtEndOfFile() throws Exception {
    try (OpenFile file = fs().open("file", Mode.CREATE_NEW)) {
      file.write(100_000, bytes(10));
      assertEquals(100_010, file.size());
      assertArrayEquals(new byte[100_000], file.read(0, 100_000));
      assertArrayEquals(Arrays.copyOfRange(bytes(10), 4, 10), file.read(100_004, 50));
      assertEquals(0, file.read(100_010, 1).length);
      assertEquals(0, file.read(5_000_000, 1).length);
    }
  }

  @Test
  void truncateShortensFile() throws Exception {
    byte[] content = bytes(150_000);
    write("file", content);
    try (OpenFile file = fs().open("file", Mode.UPDATE)) {
      file.write(0, content);
      file.truncate(70_000);
      assertEquals(70_000, file.size());
      assertArrayEquals(Arrays.copyOf(content, 70_000), file.read(0, 200_000));
      file.truncate(0);
      file.write(0, bytes(3));
    }
    assertArrayEquals(bytes(3), read("file"));
  }

  @Test
  void appendsFromTwoHandlesDoNotOverlap() throws Exception {
    try (OpenFile one = fs().open("log", Mode.APPEND);
        OpenFile other = fs().open("log", Mode.APPEND)) {
      one.write(0, bytes(1_000));
      one.sync();
      other.write(0, bytes(500));
      other.sync();
      one.write(0, bytes(7));
    }
    byte[] expected = Arrays.copyOf(bytes(1_000), 1_507);
    System.arraycopy(bytes(500), 0, expected, 1_000, 500);
    System.arraycopy(bytes(7), 0, expected, 1_500, 7);
    assertArrayEquals(expected, read("log"));
  }

  @Test
  void p2SyncedDataIsVisibleToOtherHandles() throws Exception {
    try (OpenFile file = fs().open("file", Mode.CREATE_NEW)) {
      file.write(0, bytes(100_000));
      file.sync();
      assertArrayEquals(bytes(100_000), read("file"));
      file.write(100_000, bytes(10));
    }
    assertEquals(100_010, status("file").size());
  }

  @Test
  void storesModificationTimeAndMode() throws Exception {
    write("file", bytes(5));
    Instant time = Instant.parse("2020-02-29T12:34:56.789Z");
    fs().attributes().setModified("file", time);
    fs().attributes().setMode("file", 0640);
    Status status = status("file");
    assertEquals(Kind.FILE, status.kind());
    assertEquals(time, status.modified());
    assertEquals(0640, status.mode());
    assertEquals(1, status.links());
    assertFails(Reason.MISSING, () -> fs().attributes().setMode("none", 0600));
    assertFails(Reason.MISSING, () -> fs().attributes().setModified("none", time));
  }

  @Test
  void storesExtendedAttributes() throws Exception {
    write("file", bytes(5));
    AttributeAdapter attributes = fs().attributes();
    try {
      attributes.set("file", "colour", bytes(20));
    } catch (AdapterException e) {
      assumeTrue(e.reason() != Reason.OTHER, "extended attributes are not supported: " + e);
      throw e;
    }
    attributes.set("file", "empty", new byte[0]);
    assertArrayEquals(bytes(20), attributes.get("file", "colour"));
    assertEquals(0, attributes.get("file", "empty").length);
    attributes.set("file", "colour", bytes(3));
    assertArrayEquals(bytes(3), attributes.get("file", "colour"));
    attributes.remove("file", "empty");
    assertEquals("[colour]", new TreeSet<>(attributes.names("file")).toString());
    assertFails(Reason.NO_DATA, () -> attributes.get("file", "empty"));
    assertFails(Reason.NO_DATA, () -> attributes.remove("file", "empty"));
  }
}
