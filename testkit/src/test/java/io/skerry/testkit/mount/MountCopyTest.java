package io.skerry.testkit.mount;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Copies within a mount share chunks where possible (ADR 0015) and copy the data otherwise.
/// [MountUnderFaultsTest] covers copying while all storage nodes are paused.
class MountCopyTest extends MountFixture {
  private static final int LARGE = 64 << 20;

  private static long countDataRequests(Path dir) throws IOException {
    return MountRequests.count(dir, "READ") + MountRequests.count(dir, "WRITE");
  }

  private static void run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).inheritIO().start();
    assertTrue(process.waitFor(60, TimeUnit.SECONDS), "timed out: " + List.of(command));
    assertEquals(0, process.exitValue(), () -> "failed: " + List.of(command));
  }

  @Test
  void copyTransfersNoDataAndIsIndependent() throws Exception {
    Path local = directory.resolve("local");
    Files.write(local, bytes(LARGE));
    try (FileWriter writer = files().create(remote + "/original", CreateOptions.defaults())) {
      writer.write(Files.readAllBytes(local), 0, LARGE);
    }
    files().setMode(remote + "/original", 0444);
    Path dir = mount("one").dir();
    Path original = dir.resolve("original");
    long requestsBefore = countDataRequests(dir);

    Files.copy(original, dir.resolve("copy"));
    run("cp", "-p", original.toString(), dir.resolve("of-cp").toString());

    assertEquals(requestsBefore, countDataRequests(dir), "FUSE READ and WRITE requests");
    assertEquals(-1, Files.mismatch(local, dir.resolve("of-cp")));
    Files.setPosixFilePermissions(
        dir.resolve("copy"), PosixFilePermissions.fromString("rw-------"));
    int offset = 17_000_000;
    try (FileChannel copy = FileChannel.open(dir.resolve("copy"), READ, WRITE)) {
      byte other = (byte) ~read(copy, offset, 1)[0];
      copy.write(ByteBuffer.wrap(new byte[] {other}), offset);
    }
    assertEquals(offset, Files.mismatch(local, dir.resolve("copy")));
    assertEquals(-1, Files.mismatch(local, original));
    Files.delete(original);
    assertEquals(-1, Files.mismatch(local, dir.resolve("of-cp")));
  }

  /// Covers unaligned offsets, uncommitted writes, ranges too small to share, and copies within one
  /// file.
  @Test
  void copiesArbitraryRanges() throws Exception {
    Path dir = mount("one").dir();
    byte[] source = bytes(5_000_000);
    byte[] target = bytes(3_000_000);
    try (FileChannel from = FileChannel.open(dir.resolve("from"), CREATE, READ, WRITE);
        FileChannel to = FileChannel.open(dir.resolve("to"), CREATE, READ, WRITE)) {
      from.write(ByteBuffer.wrap(source), 0);
      to.write(ByteBuffer.wrap(target), 0);
      for (int[] copy :
          new int[][] {
            {1_234_567, 2_000_001, 777}, {4_999_000, 1_000, 2_999_500}, {11, 1_500_000, 4_000_003}
          }) {
        patch(from, source, copy[0] + 5);
        target = expectedAfterCopy(source, copy, target);
        copy(from, copy, to);
        patch(to, target, copy[2] + 9);
        assertEquals(target.length, to.size());
        assertArrayEquals(target, read(to, 0, target.length + 1));
      }
      int[] within = {100, 1_200_000, 3_000_000};
      source = expectedAfterCopy(source, within, source);
      copy(from, within, from);
      assertArrayEquals(source, read(from, 0, source.length + 1));
    }
    assertArrayEquals(source, readCommitted("from"));
    assertArrayEquals(target, readCommitted("to"));
    long copyRequests =
        MountRequests.count(dir, "COPY_FILE_RANGE")
            + MountRequests.count(dir, "COPY_FILE_RANGE_64");
    assertTrue(copyRequests >= 3, "COPY_FILE_RANGE requests: " + copyRequests);
  }

  /// The copy may contain either version of the source, but never a mix. An open handle on the
  /// target must see the stored data.
  @Test
  void copyOfConcurrentlyReplacedSourceIsNotTorn() throws Exception {
    Path dir = mount("one").dir();
    byte[] old = bytes(2_000_000);
    byte[] fresh = bytes(2_000_001);
    Files.write(dir.resolve("from"), old);
    Files.write(dir.resolve("to"), bytes(100));
    try (FileChannel from = FileChannel.open(dir.resolve("from"), READ);
        FileChannel to = FileChannel.open(dir.resolve("to"), READ, WRITE)) {
      assertArrayEquals(old, read(from, 0, old.length));
      assertArrayEquals(bytes(100), read(to, 0, 100));
      CreateOptions replacing = CreateOptions.defaults().overwriting();
      try (FileWriter writer = files().create(remote + "/from", replacing)) {
        writer.write(fresh, 0, fresh.length);
      }
      copy(from, new int[] {0, old.length, 0}, to);
      byte[] copied = read(to, 0, old.length + 1);
      assertTrue(
          Arrays.equals(copied, old) || Arrays.equals(copied, Arrays.copyOf(fresh, old.length)));
      to.force(true);
      assertArrayEquals(copied, readCommitted("to"));
    }
  }

  private static void patch(FileChannel file, byte[] expected, int offset) throws IOException {
    expected[offset]++;
    file.write(ByteBuffer.wrap(expected, offset, 1), offset);
  }

  /// Returns the expected data of the target after a copy.
  ///
  /// @param copy source offset, length and target offset
  private static byte[] expectedAfterCopy(byte[] source, int[] copy, byte[] target) {
    byte[] result = Arrays.copyOf(target, Math.max(target.length, copy[2] + copy[1]));
    System.arraycopy(source, copy[0], result, copy[2], copy[1]);
    return result;
  }

  private static void copy(FileChannel source, int[] copy, FileChannel target) throws IOException {
    target.position(copy[2]);
    for (long done = 0; done < copy[1]; ) {
      done += source.transferTo(copy[0] + done, copy[1] - done, target);
    }
  }
}
