package io.skerry.testkit.contract;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.contract.AclAdapter.Scope;
import io.skerry.testkit.contract.AdapterException.Trouble;
import io.skerry.testkit.contract.FileSystemAdapter.Mode;
import io.skerry.testkit.contract.OpenFile.Lock;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// The full contract for front ends that support multiple users. Adds permissions, ACLs, quotas,
/// locks and cross-namespace operations.
public abstract class MultiUserContract extends NameContract {
  private static final String STRANGER = "bob";
  private static final long TIMEOUT_SECONDS = 60;

  /// Returns an adapter through which the user bob accesses an existing test directory.
  protected abstract FileSystemAdapter stranger(String directory);

  /// Sets a quota on an existing test directory, as an administrator.
  ///
  /// @param inodes the inode limit, including the directory itself
  protected abstract void limit(String directory, long bytes, long inodes) throws Exception;

  /// Returns the absolute path of a directory in another namespace that the primary user can write.
  protected abstract String elsewhere() throws Exception;

  @Test
  void strangersAreRefused(TestInfo test) throws Exception {
    FileSystemAdapter stranger = stranger(directory(test));
    door().makeDirectory("private");
    write("private/file", bytes(10));
    write("file", bytes(10));
    door().attributes().setMode("private", 0700);
    assertArrayEquals(bytes(10), read(stranger, "file"));
    refused(Trouble.DENIED, () -> stranger.list("private"));
    refused(Trouble.DENIED, () -> read(stranger, "private/file"));
    refused(Trouble.DENIED, () -> stranger.open("file", Mode.UPDATE));
    refused(Trouble.DENIED, () -> stranger.open("file", Mode.APPEND));
    refused(Trouble.DENIED, () -> stranger.open("new", Mode.CREATE_NEW));
    refused(Trouble.DENIED, () -> stranger.makeDirectory("new"));
    refused(Trouble.DENIED, () -> stranger.delete("file"));
    refused(Trouble.DENIED, () -> stranger.rename("file", "other", false));
    refused(Trouble.NOT_PERMITTED, () -> stranger.attributes().setMode("file", 0777));
    refused(Trouble.DENIED, () -> stranger.attributes().set("file", "x", bytes(1)));
    door().attributes().setMode("file", 0600);
    refused(Trouble.DENIED, () -> read(stranger, "file"));
  }

  @Test
  void aFileIsItsMakersAndNeitherGivenAwayNorTaken(TestInfo test) throws Exception {
    FileSystemAdapter stranger = stranger(directory(test));
    door().makeDirectory("open");
    door().attributes().setMode("open", 0777);
    write("open/ours", bytes(1));
    stranger.open("open/theirs", Mode.CREATE_NEW).close();
    AttributeAdapter attributes = door().attributes();
    String we = attributes.owner("open");
    String they = attributes.owner("open/theirs");
    assertNotEquals(we, they);
    attributes.setOwner("open/ours", we);
    refused(Trouble.NOT_PERMITTED, () -> attributes.setOwner("open/ours", they));
    refused(Trouble.NOT_PERMITTED, () -> attributes.setOwner("open/theirs", we));
    refused(Trouble.MISSING, () -> attributes.setOwner("none", we));
    assertEquals(we, stranger.attributes().owner("open/ours"));
  }

  @Test
  void nothingGetsPastAQuota(TestInfo test) throws Exception {
    write("file", bytes(600));
    limit(directory(test), 1_000, 2);
    refused(Trouble.OVER_QUOTA, () -> door().makeDirectory("directory"));
    refused(Trouble.OVER_QUOTA, () -> write("other", bytes(1)));
    refused(
        Trouble.OVER_QUOTA,
        () -> {
          try (OpenFile file = door().open("file", Mode.APPEND)) {
            file.write(0, bytes(600));
          }
        });
    assertArrayEquals(bytes(600), read("file"));
    write("file", bytes(1_000));
  }

  @Test
  void anAccessListLetsOneUserIn(TestInfo test) throws Exception {
    FileSystemAdapter stranger = stranger(directory(test));
    AclAdapter acls = door().acls();
    write("file", bytes(10));
    acls.setUsers("file", Scope.ACCESS, Map.of(STRANGER, 4));
    assertEquals(Map.of(STRANGER, 4), acls.users("file", Scope.ACCESS));
    assertEquals(0740, status("file").mode(), "the group bits must reflect the ACL mask");
    assertArrayEquals(bytes(10), read(stranger, "file"));
    refused(Trouble.DENIED, () -> stranger.open("file", Mode.APPEND));
    Map<String, Integer> more = Map.of(STRANGER, 6);
    refused(Trouble.NOT_PERMITTED, () -> stranger.acls().setUsers("file", Scope.ACCESS, more));
    door().attributes().setMode("file", 0700);
    refused(Trouble.DENIED, () -> read(stranger, "file"));
    acls.setUsers("file", Scope.ACCESS, more);
    stranger.open("file", Mode.APPEND).close();
    acls.setUsers("file", Scope.ACCESS, Map.of());
    assertEquals(Map.of(), acls.users("file", Scope.ACCESS));
    refused(Trouble.DENIED, () -> read(stranger, "file"));
    refused(Trouble.DENIED, () -> acls.setUsers("file", Scope.DEFAULT, more));
    refused(Trouble.MISSING, () -> acls.setUsers("none", Scope.ACCESS, more));
  }

  @Test
  void aDefaultListIsInherited(TestInfo test) throws Exception {
    AclAdapter acls = door().acls();
    Map<String, Integer> reading = Map.of(STRANGER, 5);
    door().makeDirectory("project");
    acls.setUsers("project", Scope.DEFAULT, reading);
    door().makeDirectory("project/inner");
    write("project/inner/file", bytes(10));
    assertEquals(Map.of(), acls.users("project", Scope.ACCESS));
    assertEquals(reading, acls.users("project/inner", Scope.ACCESS));
    assertEquals(reading, acls.users("project/inner", Scope.DEFAULT));
    assertEquals(0640, status("project/inner/file").mode());
    assertArrayEquals(bytes(10), read(stranger(directory(test)), "project/inner/file"));
  }

  @Test
  void locksExcludeEachOtherByRangeUntilTheyEnd(TestInfo test) throws Exception {
    write("file", bytes(100));
    door().attributes().setMode("file", 0666);
    try (OpenFile ours = door().open("file", Mode.UPDATE)) {
      Lock first = ours.tryLock(10, 10, /* shared= */ false).orElseThrow();
      try (OpenFile theirs = stranger(directory(test)).open("file", Mode.UPDATE)) {
        assertTrue(theirs.tryLock(19, 1, /* shared= */ true).isEmpty());
        assertTrue(theirs.tryLock(20, 1_000, /* shared= */ false).isPresent());
        first.release();
        assertTrue(theirs.tryLock(0, 15, /* shared= */ true).isPresent());
        ours.tryLock(0, 5, /* shared= */ true).orElseThrow().release();
        assertTrue(ours.tryLock(0, 5, /* shared= */ false).isEmpty());
      }
      assertTrue(ours.tryLock(0, 100, /* shared= */ false).isPresent());
    }
  }

  @Test
  void whoWaitsForALockSeesWhatWasWrittenUnderIt(TestInfo test) throws Exception {
    write("file", bytes(100));
    door().attributes().setMode("file", 0666);
    try (OpenFile ours = door().open("file", Mode.UPDATE);
        OpenFile theirs = stranger(directory(test)).open("file", Mode.UPDATE)) {
      Lock first = ours.lock();
      assertArrayEquals(bytes(100), theirs.read(0, 100));
      FutureTask<Lock> waiting = new FutureTask<>(theirs::lock);
      new Thread(waiting).start();
      ours.write(0, bytes(150));
      first.release();
      Lock second = waiting.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      assertEquals(150, theirs.size());
      assertArrayEquals(bytes(150), theirs.read(0, 200));
      assertTrue(ours.tryLock(0, 1, /* shared= */ true).isEmpty());
      second.release();
    }
  }

  @Test
  void noNameGoesToAnotherNamespace() throws Exception {
    String far = elsewhere() + "/crossed";
    write("file", bytes(10));
    door().makeDirectory("directory");
    refused(Trouble.OTHER_NAMESPACE, () -> door().renameAtOnce("file", far));
    refused(Trouble.OTHER_NAMESPACE, () -> door().renameAtOnce("directory", far));
    refused(Trouble.MISSING, () -> status(far));
    door().renameAtOnce("file", "directory/near");
    assertArrayEquals(bytes(10), read("directory/near"));
    door().links().makeHard("second", "directory/near");
    refused(Trouble.OTHER_NAMESPACE, () -> door().links().makeHard(far, "second"));
  }
}
