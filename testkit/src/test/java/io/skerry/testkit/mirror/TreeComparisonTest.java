package io.skerry.testkit.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.NewEntry;
import io.skerry.proto.types.FileType;
import io.skerry.sync.Problem;
import io.skerry.sync.SyncListener;
import io.skerry.sync.namespace.MirrorSide;
import io.skerry.sync.namespace.TreeComparison;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TreeComparisonTest extends TwoNamespaces {
  @Test
  void comparesFilesWhosePathsExceedTheLimit() throws IOException {
    String levels = ("d".repeat(250) + '/').repeat(10);
    for (MirrorSide side : List.of(first, second)) {
      String root = "/" + side.namespace();
      files.createDirectories(root + "/outer/" + levels, 0755);
      files.createDirectories(root + "/inner/" + levels, 0755);
      put(root + "/inner/" + levels + "file", side.namespace(), "alice", 0600);
      files.rename(root + "/inner", root + "/outer/" + levels + "inner", false);
    }

    List<Problem> found =
        TreeComparison.compare(first, second, Optional.empty(), 0, SyncListener.NONE).differences();
    assertEquals(List.of("differs in content"), found.stream().map(Problem::message).toList());
  }

  @Test
  void findsEveryKindOfDifferenceBetweenSnapshots() throws IOException {
    for (String root : List.of(a, b)) {
      boolean odd = root.equals(b);
      for (String name :
          List.of("same", "ACL", "extended attributes", "access time", "modification time")) {
        put(root + name, "x", "alice", 0640);
      }
      files.createLink(root + "same too", root + "same");
      put(root + "content", odd ? "x" : "y", "alice", 0600);
      put(root + "mode", "", "alice", odd ? 04700 : 0700);
      put(root + "owner, group", "", odd ? "bob" : "alice", 0600);
      put(root + "holes", odd ? "\0" : "", "alice", 0600);
      files.truncate(root + "holes", 1L << 40);
      resetTimes(root + "holes");
      create(NewEntry.symbolicLink(root + "link target", root, owned("bob", 0)));
      create(
          NewEntry.special(
              root + "type", odd ? FileType.FIFO : FileType.SOCKET, 0, owned("bob", 0600)));
      put(root + "hard links1", "", "bob", 0600);
    }
    files.createLink(a + "hard links2", a + "hard links1");
    put(b + "hard links2", "", "bob", 0600);
    files.attributes().setAcl(b + "ACL", BOB_READS);
    tag(b + "extended attributes", "user.a");
    files.setTimes(b + "access time", Optional.of(Instant.now()), Optional.empty());
    files.setTimes(b + "modification time", Optional.empty(), Optional.of(Instant.now()));
    for (MirrorSide side : List.of(first, second)) {
      resetTimes("/" + side.namespace());
      files.snapshots().create(side.namespace(), "s");
    }
    edit(a + "same", "later");

    List<Problem> found =
        TreeComparison.compare(first, second, Optional.of("s"), 0, SyncListener.NONE).differences();
    found.forEach(
        it -> assertEquals("differs in " + it.path().replaceAll("\\d", ""), it.message()));
    assertEquals(11, found.size(), found.toString());
    assertThrows(
        IOException.class,
        () -> TreeComparison.compare(first, second, Optional.of("none"), 0, SyncListener.NONE));
  }

  @Test
  void anInterruptEndsAThrottledComparison() throws IOException {
    for (String root : List.of(a, b)) {
      put(root + "empty", "", "bob", 0600);
      put(root + "slow", "x".repeat(10_000), "bob", 0600);
    }
    Thread caller = Thread.currentThread();
    SyncListener interrupter =
        new SyncListener() {
          @Override
          public void progress(long entries, long totalEntries, long bytes, long totalBytes) {
            caller.interrupt();
          }
        };
    assertThrows(
        InterruptedIOException.class,
        () -> TreeComparison.compare(first, second, Optional.empty(), 1, interrupter));
    assertTrue(Thread.interrupted());
  }

  private void resetTimes(String path) throws IOException {
    files.setTimes(path, Optional.of(Instant.EPOCH), Optional.of(Instant.EPOCH));
  }
}
