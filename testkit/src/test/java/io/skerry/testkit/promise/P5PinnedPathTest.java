package io.skerry.testkit.promise;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.FileAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.PinnedPath;
import io.skerry.client.Skerry;
import io.skerry.client.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

/// P5: who may write into a directory cannot turn what others do there against another file.
@ExtendWith(SharedCluster.class)
class P5PinnedPathTest {
  private static final String NAME = "/demo/pinned/name";
  private static final String VICTIM = "/demo/pinned/victim";
  private static final String MOVED = "/demo/pinned/moved";

  @Test
  void nothingIsDoneToWhatHasTakenAName(LocalCluster cluster) throws Exception {
    var remembering = cluster.config("alice", "a").withMetadataCacheBytes(1 << 20);
    try (Skerry alice = Skerry.connect(remembering)) {
      FileSystem files = alice.files();
      files.makeDirectory("/demo/pinned", 0755);
      Contents.write(files, NAME, Contents.of(1, 100));
      Contents.write(files, VICTIM, Contents.of(2, 100));
      String pinned = PinnedPath.of(NAME, files.stat(NAME).inode());
      assertEquals(NAME, files.setMode(pinned, 0600).path());

      files.rename(pinned, MOVED, false);
      assertNothingIsDone(files, pinned);
      files.createSymbolicLink(NAME, "victim");
      assertNothingIsDone(files, pinned);
      files.delete(NAME);
      files.createLink(NAME, VICTIM);
      assertNothingIsDone(files, pinned);

      files.rename(MOVED, NAME, true);
      assertEquals(7, files.truncate(pinned, 7).size());
      files.delete(pinned);
    }
  }

  private static void assertNothingIsDone(FileSystem files, String pinned) throws Exception {
    List<FileStatus> before = listed(files);
    List<Executable> calls =
        List.of(
            () -> files.stat(pinned),
            () -> files.open(pinned).close(),
            () -> files.setMode(pinned, 0777),
            () -> files.touch(pinned),
            () -> files.truncate(pinned, 0),
            () ->
                files.attributes().set(pinned, "user.a", new byte[1], FileAttributes.Existing.ANY),
            () -> files.createLink(NAME + 2, pinned),
            () -> files.rename(pinned, NAME + 2, false),
            () -> files.rename(MOVED, pinned, true),
            () -> Contents.overwrite(files, pinned, Contents.of(3, 10)),
            () -> files.delete(pinned),
            () -> files.deleteTree(pinned));
    for (Executable call : calls) {
      String which = "call " + calls.indexOf(call);
      assertEquals(
          ErrorCode.STALE, assertThrows(SkerryException.class, call, which).errorCode(), which);
    }
    assertEquals(before, listed(files));
  }

  private static List<FileStatus> listed(FileSystem files) throws SkerryException {
    List<FileStatus> all = new ArrayList<>();
    files.list("/demo/pinned").forEach(all::add);
    return all;
  }
}
