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

/// P5: a user with write access to a directory cannot redirect another user's operation to a
/// different file.
@ExtendWith(SharedCluster.class)
class P5PinnedPathTest {
  private static final String NAME = "/demo/pinned/name";
  private static final String VICTIM = "/demo/pinned/victim";
  private static final String MOVED = "/demo/pinned/moved";

  @Test
  void operationsFailIfPinnedFileWasReplaced(LocalCluster cluster) throws Exception {
    var cachingConfig = cluster.config("alice", "a").withMetadataCacheBytes(1 << 20);
    try (Skerry alice = Skerry.connect(cachingConfig)) {
      FileSystem files = alice.files();
      files.createDirectory("/demo/pinned", 0755);
      Contents.write(files, NAME, Contents.of(1, 100));
      Contents.write(files, VICTIM, Contents.of(2, 100));
      String pinned = PinnedPath.of(NAME, files.stat(NAME).inode());
      assertEquals(NAME, files.setMode(pinned, 0600).path());

      files.rename(pinned, MOVED, false);
      assertAllOperationsStale(files, pinned);
      files.createSymbolicLink(NAME, "victim");
      assertAllOperationsStale(files, pinned);
      files.delete(NAME);
      files.createLink(NAME, VICTIM);
      assertAllOperationsStale(files, pinned);

      files.rename(MOVED, NAME, true);
      assertEquals(7, files.truncate(pinned, 7).size());
      files.delete(pinned);
    }
  }

  @Test
  void operationsFailIfPinnedDirectoryWasReplaced(LocalCluster cluster) throws Exception {
    var cachingConfig = cluster.config("alice", "a").withMetadataCacheBytes(1 << 20);
    try (Skerry alice = Skerry.connect(cachingConfig)) {
      FileSystem files = alice.files();
      String intended = "/demo/pinned-directory";
      String other = intended + "-other";
      long directory = files.createDirectory(intended, 0755).inode();
      String fresh = PinnedPath.inDirectory(intended + "/fresh", directory);
      String taken = PinnedPath.inDirectory(intended + "/taken", directory);
      Contents.write(files, taken, Contents.of(1, 100));
      files.createDirectory(other, 0755);
      Contents.write(files, other + "/taken", Contents.of(2, 100));
      files.rename(intended, intended + "-moved", false);
      files.createSymbolicLink(intended, other);
      FileStatus before = files.stat(intended + "/taken");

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
              () -> files.cloneTree(intended + "-moved", fresh, false),
              () -> files.rename(intended + "/taken", fresh, false)));
      List<FileStatus> entries = new ArrayList<>();
      files.list(intended).forEach(entries::add);
      assertEquals(List.of(before), entries);
    }
  }

  private static void assertAllOperationsStale(FileSystem files, String pinned) throws Exception {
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
      String label = "call " + calls.indexOf(call);
      assertEquals(
          ErrorCode.STALE, assertThrows(SkerryException.class, call, label).errorCode(), label);
    }
  }

  private static List<FileStatus> listed(FileSystem files) throws SkerryException {
    List<FileStatus> all = new ArrayList<>();
    files.list("/demo/pinned").forEach(all::add);
    return all;
  }
}
