package io.skerry.transfer.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.FileStatus;
import io.skerry.client.TrashedFile;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemovedTreeTest {
  static final long ROOT = 1;

  static TrashedFile removed(long id, String path, long parent, long inode) {
    Instant time = Instant.ofEpochSecond(id);
    FileStatus status =
        new FileStatus(
            path,
            "",
            FileType.DIRECTORY,
            0755,
            "",
            "",
            0,
            0,
            0,
            0,
            time,
            time,
            time,
            0,
            Optional.empty(),
            inode,
            0,
            false,
            false,
            0,
            0);
    return new TrashedFile("n", id, path, status, time, "alice", parent, parent == ROOT);
  }

  private static List<Long> restored(String path, TrashedFile... entries) {
    IdSet ids = RemovedTree.select(Stream.of(entries), path);
    return Stream.of(entries).map(TrashedFile::id).filter(ids::contains).toList();
  }

  @Test
  void restoresDirectoriesBeforeTheirChildren() {
    assertEquals(
        List.of(9L, 8L, 7L),
        restored(
            "/n/d",
            removed(9, "/n/d", ROOT, 20),
            removed(8, "/n/d/sub", 20, 21),
            removed(7, "/n/d/sub/f", 21, 22)));
  }

  @Test
  void skipsChildrenOfOlderDirectoryWithSameName() {
    assertEquals(
        List.of(9L, 8L),
        restored(
            "/n/d",
            removed(9, "/n/d", ROOT, 30),
            removed(8, "/n/d/f", 30, 31),
            removed(7, "/n/d", ROOT, 20),
            removed(6, "/n/d/f", 20, 21)));
  }

  @Test
  void restoresNewestEntryPerNameIntoExistingDirectory() {
    assertEquals(
        List.of(9L, 7L),
        restored(
            "/n",
            removed(9, "/n/f", ROOT, 30),
            removed(8, "/n/f", ROOT, 29),
            removed(7, "/n/g", ROOT, 28)));
  }
}
