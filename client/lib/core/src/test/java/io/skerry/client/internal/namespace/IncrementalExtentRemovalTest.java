package io.skerry.client.internal.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.rpc.FileType;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Tests truncation and hole punching across more extents than one mutation may remove.
final class IncrementalExtentRemovalTest {
  private static final int MAX_EXTENTS_PER_MUTATION = 10_000;
  private static final RemotePath PATH = new RemotePath("demo", List.of("f"));

  private final TreeSet<Long> extents = new TreeSet<>();
  private long size = 1L << 30;
  private int mutations;

  /// Adds mostly clustered extents and some widely spaced ones.
  private void addExtents() {
    extents.add(0L);
    for (long i = 0; i < 100_000; i++) {
      extents.add(i < 90_000 ? 700L << 20 | i * 8 : i * 5_000);
    }
  }

  private FileStatus status() throws SkerryException {
    return FileStatusMapper.status(
        PATH, Attributes.newBuilder().setType(FileType.REGULAR).setSize(size).build());
  }

  private FileStatus remove(long from, long to) throws SkerryException {
    if (extents.subSet(from, to).size() > MAX_EXTENTS_PER_MUTATION) {
      throw SkerryException.of(ErrorCode.FILE_TOO_LARGE, "/demo/f");
    }
    extents.subSet(from, to).clear();
    mutations++;
    return status();
  }

  private FileStatus truncate(long to) throws SkerryException {
    FileStatus unused = remove(to, Math.max(to, size));
    size = to;
    return status();
  }

  @Test
  void truncatesIncrementally() throws Exception {
    addExtents();
    assertEquals(3, IncrementalExtentRemoval.truncate(3, this::truncate, () -> size).size());
    assertEquals(1, extents.size());
    assertEquals(3, size);
    assertEquals(true, mutations < 60, () -> mutations + " mutations");
  }

  @Test
  void punchesHoleIncrementally() throws Exception {
    addExtents();
    FileStatus unused =
        IncrementalExtentRemoval.punch(1, size - 1, (from, length) -> remove(from, from + length));
    assertEquals(1, extents.size());
    assertEquals(1L << 30, size);
  }

  @Test
  void excessiveSizeFailsWithoutRetry() {
    IncrementalExtentRemoval.Truncate rejecting =
        to -> {
          mutations++;
          throw SkerryException.of(ErrorCode.FILE_TOO_LARGE, "/demo/f");
        };
    assertThrows(
        SkerryException.class,
        () -> IncrementalExtentRemoval.truncate(1L << 62, rejecting, () -> size));
    assertEquals(1, mutations);
  }
}
