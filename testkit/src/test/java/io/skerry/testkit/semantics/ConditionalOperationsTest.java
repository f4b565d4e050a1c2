package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.StagedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

/// Tests conditional paths and the in-place replacement of file data.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class ConditionalOperationsTest {
  private static final EntryAttributes MODE = EntryAttributes.ofMode(0640);

  private interface Operation {
    void apply(FileSystem files, String path, String other) throws IOException;
  }

  private static Stream<Operation> operations() {
    return Stream.of(
        (files, path, _) -> files.delete(path),
        (files, path, _) -> files.deleteTree(path),
        (files, path, other) -> files.rename(path, other, true),
        (files, path, other) -> files.rename(other, path, true),
        (files, path, _) -> files.setMode(path, 0400),
        (files, path, _) -> files.truncate(path, 0),
        (files, path, _) ->
            files.attributes().set(path, "user.a", new byte[1], FileAttributes.SetMode.ANY),
        (files, path, _) -> {
          NewEntry entry = NewEntry.file(path, ByteBuffer.allocate(3), MODE).replacing();
          switch (files.createAll(List.of(entry)).getFirst()) {
            case CreateOutcome.Failed failed -> throw failed.failure();
            case CreateOutcome.Created(FileStatus status, _) ->
                assertEquals(files.stat(status.path()), status);
          }
        });
  }

  private static void assertConflict(Executable call) {
    assertEquals(ErrorCode.VERSION_CONFLICT, assertThrows(SkerryException.class, call).errorCode());
  }

  private static FileStatus write(FileSystem files, String path, byte[] data) throws IOException {
    Contents.overwrite(files, path, data);
    return files.stat(path);
  }

  @Test
  void operationsApplyOnlyToAnUnchangedEntry(LocalCluster cluster) throws Exception {
    String path = "/demo/conditional/f";
    String other = "/demo/conditional/other";
    try (Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      for (Operation operation : operations().toList()) {
        files.createDirectory("/demo/conditional", 0755);
        FileStatus untouched = write(files, other, new byte[1]);
        String deleted = files.ifDataUnchanged(write(files, path, new byte[1]));
        files.delete(path);
        assertConflict(() -> operation.apply(files, deleted, other));
        String overwritten = files.ifDataUnchanged(write(files, path, new byte[1]));
        assertConflict(() -> operation.apply(files, deleted, other));
        FileStatus beforeChmod = write(files, path, new byte[1]);
        FileStatus current = files.setMode(path, 0600);
        assertConflict(() -> operation.apply(files, overwritten, other));
        assertConflict(() -> operation.apply(files, files.ifUnchanged(beforeChmod), other));
        assertEquals(current, files.stat(files.ifDataUnchanged(beforeChmod)));
        assertEquals(untouched, files.stat(other));
        operation.apply(files, files.ifUnchanged(current), other);
        assertConflict(() -> files.stat(files.ifUnchanged(current)));
        files.deleteTreePermanently("/demo/conditional");
        assertConflict(() -> operation.apply(files, deleted, "/demo/conditional-absent"));
      }
    }
  }

  @Test
  void stagedFilesCheckTheirConditionAtTheCommit(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      FileStatus seen = write(files, "/demo/conditional-publish", new byte[1]);
      String path = files.ifUnchanged(seen);
      assertThrows(
          SkerryException.class, () -> files.create(path, CreateOptions.defaults().overwriting()));
      try (StagedFile first = files.stage(path, "", false);
          StagedFile second = files.stage(path, "", false)) {
        FileStatus changed = files.setMode(seen.path(), 0600);
        assertConflict(() -> first.publish(MODE, true));
        assertConflict(() -> second.replace(seen));
        try (StagedFile third = files.stage(files.ifUnchanged(changed), "", false)) {
          assertEquals(third.publish(MODE, true), files.stat(seen.path()));
        }
      }
    }
  }

  @Test
  void exactlyOneRacingEditorWinsEachRound(LocalCluster cluster) throws Exception {
    String path = "/demo/conditional-race";
    try (Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob");
        ExecutorService threads = Executors.newFixedThreadPool(4)) {
      FileSystem files = alice.files();
      long inode = write(files, path, new byte[0]).inode();
      files.setMode(path, 0666);
      ByteArrayOutputStream winners = new ByteArrayOutputStream();
      for (int round = 1; round <= 10; round++) {
        FileStatus base = files.stat(path);
        List<Callable<byte[]>> editors = new ArrayList<>();
        for (Skerry client : List.of(alice, bob, alice, bob)) {
          byte[] edit = {(byte) (4 * round + editors.size())};
          editors.add(() -> tryAppend(client.files(), base, edit));
        }
        for (Future<byte[]> result : threads.invokeAll(editors)) {
          winners.write(result.get());
        }
        assertEquals(round, winners.size());
        assertArrayEquals(winners.toByteArray(), Contents.read(files, path));
      }
      assertEquals(inode, files.stat(path).inode());
    }
  }

  /// Returns the bytes that were added: none after a conflict.
  private static byte[] tryAppend(FileSystem files, FileStatus base, byte[] edit) {
    try (StagedFile file = files.stage(base.path(), "", false)) {
      file.append(base.path(), base.version(), 0, base.size());
      file.write(edit, 0, edit.length);
      assertEquals(base.version() + 1, file.replace(base).version());
      return edit;
    } catch (SkerryException e) {
      assertEquals(ErrorCode.VERSION_CONFLICT, e.errorCode(), e::getMessage);
      return new byte[0];
    }
  }

  @Test
  void thousandsOfRangesTakeFewRequestsAndResumeWithoutGaps(LocalCluster cluster) throws Exception {
    String path = "/demo/conditional-delta";
    byte[] old = Contents.of(1, 300_000);
    byte[] updated = old.clone();
    for (int i = 99; i < old.length; i += 100) {
      updated[i]++;
    }
    try (Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      FileStatus base = write(files, path, old);
      try (StagedFile interrupted = files.stage(path + "-copy", "t", true)) {
        sendDelta(interrupted, base, updated);
      }
      try (StagedFile resumed = files.stage(path + "-copy", "t", true)) {
        assertTrue(resumed.position() > old.length / 2);
        sendDelta(resumed, base, updated);
        long requests = resumed.publish(MODE, false).version(); // each request adds a version
        assertTrue(requests < 40, requests + " requests");
      }
      assertArrayEquals(updated, Contents.read(files, path + "-copy"));
    }
  }

  /// Writes the last of every 100 bytes and clones the others in adjacent ranges.
  private static void sendDelta(StagedFile file, FileStatus base, byte[] data) throws IOException {
    while (file.position() < data.length) {
      if (file.position() % 100 == 99) {
        file.write(data, (int) file.position(), 1);
      } else {
        file.append(base.path(), base.version(), file.position(), 33);
      }
    }
  }
}
