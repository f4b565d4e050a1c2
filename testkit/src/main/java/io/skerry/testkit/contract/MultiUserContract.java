package io.skerry.testkit.contract;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.contract.AclAdapter.Scope;
import io.skerry.testkit.contract.AdapterException.Reason;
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
  private static final String OTHER_USER = "bob";
  private static final long TIMEOUT_SECONDS = 60;

  /// Returns an adapter through which the user bob accesses an existing test directory.
  protected abstract FileSystemAdapter asOtherUser(String directory);

  /// Sets a quota on an existing test directory, as an administrator.
  ///
  /// @param inodes the inode limit, including the directory itself
  protected abstract void setQuota(String directory, long bytes, long inodes) throws Exception;

  /// Returns the absolute path of a directory in another namespace that the primary user can write.
  protected abstract String directoryInOtherNamespace() throws Exception;

  @Test
  void modeBitsRestrictOtherUsers(TestInfo test) throws Exception {
    FileSystemAdapter otherUser = asOtherUser(directory(test));
    fs().makeDirectory("private");
    write("private/file", bytes(10));
    write("file", bytes(10));
    fs().attributes().setMode("private", 0700);
    assertArrayEquals(bytes(10), read(otherUser, "file"));
    assertFails(Reason.DENIED, () -> otherUser.list("private"));
    assertFails(Reason.DENIED, () -> read(otherUser, "private/file"));
    assertFails(Reason.DENIED, () -> otherUser.open("file", Mode.UPDATE));
    assertFails(Reason.DENIED, () -> otherUser.open("file", Mode.APPEND));
    assertFails(Reason.DENIED, () -> otherUser.open("new", Mode.CREATE_NEW));
    assertFails(Reason.DENIED, () -> otherUser.makeDirectory("new"));
    assertFails(Reason.DENIED, () -> otherUser.delete("file"));
    assertFails(Reason.DENIED, () -> otherUser.rename("file", "other", false));
    assertFails(Reason.NOT_PERMITTED, () -> otherUser.attributes().setMode("file", 0777));
    assertFails(Reason.DENIED, () -> otherUser.attributes().set("file", "x", bytes(1)));
    fs().attributes().setMode("file", 0600);
    assertFails(Reason.DENIED, () -> read(otherUser, "file"));
  }

  @Test
  void creatorOwnsFileAndCannotChangeOwnership(TestInfo test) throws Exception {
    FileSystemAdapter otherUser = asOtherUser(directory(test));
    fs().makeDirectory("open");
    fs().attributes().setMode("open", 0777);
    write("open/ours", bytes(1));
    otherUser.open("open/theirs", Mode.CREATE_NEW).close();
    AttributeAdapter attributes = fs().attributes();
    String owner = attributes.owner("open");
    String otherOwner = attributes.owner("open/theirs");
    assertNotEquals(owner, otherOwner);
    attributes.setOwner("open/ours", owner);
    assertFails(Reason.NOT_PERMITTED, () -> attributes.setOwner("open/ours", otherOwner));
    assertFails(Reason.NOT_PERMITTED, () -> attributes.setOwner("open/theirs", owner));
    assertFails(Reason.MISSING, () -> attributes.setOwner("none", owner));
    assertEquals(owner, otherUser.attributes().owner("open/ours"));
  }

  @Test
  void quotaLimitsBytesAndInodes(TestInfo test) throws Exception {
    write("file", bytes(600));
    setQuota(directory(test), 1_000, 2);
    assertFails(Reason.OVER_QUOTA, () -> fs().makeDirectory("directory"));
    assertFails(Reason.OVER_QUOTA, () -> write("other", bytes(1)));
    assertFails(
        Reason.OVER_QUOTA,
        () -> {
          try (OpenFile file = fs().open("file", Mode.APPEND)) {
            file.write(0, bytes(600));
          }
        });
    assertArrayEquals(bytes(600), read("file"));
    write("file", bytes(1_000));
  }

  @Test
  void aclGrantsAccessToNamedUser(TestInfo test) throws Exception {
    FileSystemAdapter otherUser = asOtherUser(directory(test));
    AclAdapter acls = fs().acls();
    write("file", bytes(10));
    acls.setUsers("file", Scope.ACCESS, Map.of(OTHER_USER, 4));
    assertEquals(Map.of(OTHER_USER, 4), acls.users("file", Scope.ACCESS));
    assertEquals(0740, status("file").mode(), "the group bits must reflect the ACL mask");
    assertArrayEquals(bytes(10), read(otherUser, "file"));
    assertFails(Reason.DENIED, () -> otherUser.open("file", Mode.APPEND));
    Map<String, Integer> readWrite = Map.of(OTHER_USER, 6);
    assertFails(
        Reason.NOT_PERMITTED, () -> otherUser.acls().setUsers("file", Scope.ACCESS, readWrite));
    fs().attributes().setMode("file", 0700);
    assertFails(Reason.DENIED, () -> read(otherUser, "file"));
    acls.setUsers("file", Scope.ACCESS, readWrite);
    otherUser.open("file", Mode.APPEND).close();
    acls.setUsers("file", Scope.ACCESS, Map.of());
    assertEquals(Map.of(), acls.users("file", Scope.ACCESS));
    assertFails(Reason.DENIED, () -> read(otherUser, "file"));
    assertFails(Reason.DENIED, () -> acls.setUsers("file", Scope.DEFAULT, readWrite));
    assertFails(Reason.MISSING, () -> acls.setUsers("none", Scope.ACCESS, readWrite));
  }

  @Test
  void defaultAclIsInherited(TestInfo test) throws Exception {
    AclAdapter acls = fs().acls();
    Map<String, Integer> readExecute = Map.of(OTHER_USER, 5);
    fs().makeDirectory("project");
    acls.setUsers("project", Scope.DEFAULT, readExecute);
    fs().makeDirectory("project/inner");
    write("project/inner/file", bytes(10));
    assertEquals(Map.of(), acls.users("project", Scope.ACCESS));
    assertEquals(readExecute, acls.users("project/inner", Scope.ACCESS));
    assertEquals(readExecute, acls.users("project/inner", Scope.DEFAULT));
    assertEquals(0640, status("project/inner/file").mode());
    assertArrayEquals(bytes(10), read(asOtherUser(directory(test)), "project/inner/file"));
  }

  @Test
  void overlappingRangeLocksConflictUntilReleased(TestInfo test) throws Exception {
    write("file", bytes(100));
    fs().attributes().setMode("file", 0666);
    try (OpenFile ours = fs().open("file", Mode.UPDATE)) {
      Lock first = ours.tryLock(10, 10, /* shared= */ false).orElseThrow();
      try (OpenFile theirs = asOtherUser(directory(test)).open("file", Mode.UPDATE)) {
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
  void lockWaiterSeesWritesOfPreviousHolder(TestInfo test) throws Exception {
    write("file", bytes(100));
    fs().attributes().setMode("file", 0666);
    try (OpenFile ours = fs().open("file", Mode.UPDATE);
        OpenFile theirs = asOtherUser(directory(test)).open("file", Mode.UPDATE)) {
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
  void renameAndLinkFailAcrossNamespaces() throws Exception {
    String foreignPath = directoryInOtherNamespace() + "/crossed";
    write("file", bytes(10));
    fs().makeDirectory("directory");
    assertFails(Reason.OTHER_NAMESPACE, () -> fs().renameAtomically("file", foreignPath));
    assertFails(Reason.OTHER_NAMESPACE, () -> fs().renameAtomically("directory", foreignPath));
    assertFails(Reason.MISSING, () -> status(foreignPath));
    fs().renameAtomically("file", "directory/near");
    assertArrayEquals(bytes(10), read("directory/near"));
    fs().links().createHard("second", "directory/near");
    assertFails(Reason.OTHER_NAMESPACE, () -> fs().links().createHard(foreignPath, "second"));
  }
}
