package io.skerry.testkit.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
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
      files.createDirectory("/demo/pinned", 0755);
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

  @Test
  void nothingIsMadeInWhatHasTakenThePlaceOfADirectory(LocalCluster cluster) throws Exception {
    var remembering = cluster.config("alice", "a").withMetadataCacheBytes(1 << 20);
    try (Skerry alice = Skerry.connect(remembering)) {
      FileSystem files = alice.files();
      String meant = "/demo/pinned-directory";
      String other = meant + "-other";
      long directory = files.createDirectory(meant, 0755).inode();
      String fresh = PinnedPath.inDirectory(meant + "/fresh", directory);
      String taken = PinnedPath.inDirectory(meant + "/taken", directory);
      Contents.write(files, taken, Contents.of(1, 100));
      files.createDirectory(other, 0755);
      Contents.write(files, other + "/taken", Contents.of(2, 100));
      files.rename(meant, meant + "-moved", false);
      files.createSymbolicLink(meant, other);
      FileStatus before = files.stat(meant + "/taken");

      assertStale(
          List.of(
              () -> files.stat(taken),
              () -> Contents.overwrite(files, taken, Contents.of(3, 10)),
              () -> files.delete(taken),
              () -> files.create(fresh, CreateOptions.defaults()).close(),
              () -> files.create(fresh, CreateOptions.defaults().creatingOnCommit()).close(),
              () -> files.createDirectory(fresh, 0755),
              () -> files.createSymbolicLink(fresh, "x"),
              () -> files.createSpecial(fresh, FileType.FIFO, 0644, 0),
              () -> files.cloneFile(other + "/taken", fresh, 0644),
              () -> files.cloneTree(meant + "-moved", fresh, false),
              () -> files.rename(meant + "/taken", fresh, false)));
      List<FileStatus> there = new ArrayList<>();
      files.list(meant).forEach(there::add);
      assertEquals(List.of(before), there);
    }
  }

  private static void assertNothingIsDone(FileSystem files, String pinned) throws Exception {
    List<FileStatus> before = listed(files);
    assertStale(
        List.of(
            () -> files.stat(pinned),
            () -> files.open(pinned).close(),
            () -> files.setMode(pinned, 0777),
            () -> files.touch(pinned),
            () -> files.truncate(pinned, 0),
            () -> files.attributes().set(pinned, "user.a", new byte[1], FileAttributes.SetMode.ANY),
            () -> files.createLink(NAME + 2, pinned),
            () -> files.rename(pinned, NAME + 2, false),
            () -> files.rename(MOVED, pinned, true),
            () -> Contents.overwrite(files, pinned, Contents.of(3, 10)),
            () -> files.delete(pinned),
            () -> files.deleteTree(pinned)));
    assertEquals(before, listed(files));
  }

  private static void assertStale(List<Executable> calls) {
    for (Executable call : calls) {
      String which = "call " + calls.indexOf(call);
      assertEquals(
          ErrorCode.STALE, assertThrows(SkerryException.class, call, which).errorCode(), which);
    }
  }

  private static List<FileStatus> listed(FileSystem files) throws SkerryException {
    List<FileStatus> all = new ArrayList<>();
    files.list("/demo/pinned").forEach(all::add);
    return all;
  }
}
