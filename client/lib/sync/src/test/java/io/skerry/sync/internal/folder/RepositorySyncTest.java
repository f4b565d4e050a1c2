package io.skerry.sync.internal.folder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.disk.DiskBackend;
import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.internal.plan.RepositoryLayout;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The deletion guard with a real Git repository.
@Tag("e2e")
@ParameterizedClass
@EnumSource(DiskBackend.class)
@ResourceLock(TestFolder.LOCK)
class RepositorySyncTest {
  @Parameter DiskBackend backend = DiskBackend.LINUX;

  private static final String GIT =
      "export GIT_CONFIG_GLOBAL=/dev/null; "
          + "git() { command git -c user.name=t -c user.email=t@example.com \"$@\"; }; ";
  private static final String HISTORY =
      "git init -q -b main --template=; echo 1 >readme; git add readme; git commit -qm 1;"
          + " git branch small; mkdir src; for i in $(seq 25); do echo $i >src/$i; done;"
          + " git add src; git commit -qm 2";

  @TempDir Path temp;
  private TestFolder local;
  private TestFolder remote;
  private SyncState state;

  @BeforeEach
  void open() throws IOException {
    local = new TestFolder(temp.resolve("local"), backend);
    remote = new TestFolder(temp.resolve("remote"));
    state = SyncState.inMemory();
  }

  @AfterEach
  void close() throws IOException {
    state.close();
    local.close();
    remote.close();
  }

  private List<Problem> sync() throws IOException {
    return local.pairWith(remote, state).sync(Scan.RETRY).problems();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void ordinaryWorkNeedsNoConfirmation(boolean here) throws Exception {
    String listing = "find . -name .skerry-sync -prune -o -print | sort";
    for (String script : List.of(HISTORY, "git gc -q", "git checkout -q small")) {
      (here ? local : remote).shell(GIT + script);
      assertEquals(List.of(), sync(), script);
      assertEquals(local.shell(listing), remote.shell(listing));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCheckoutThatSwapsTextForRandomFilesIsNoRewrite(boolean here) throws Exception {
    TestFolder folder = here ? local : remote;
    folder.shell(
        GIT
            + "git init -q -b main --template=; for i in $(seq 25); do seq $i 500 >s$i.c; done;"
            + " git add s*; git commit -qm 1; git checkout -qb other; git rm -q s*;"
            + " for i in $(seq 25); do head -c 2000 /dev/urandom >b$i.bin; done;"
            + " git add b*; git commit -qm 2; git checkout -q main");
    sync();
    folder.shell(GIT + "git checkout -q other");
    assertEquals(List.of(), sync());
  }

  @Test
  void aCheckoutMayArriveInEitherOrder() throws Exception {
    remote.shell(GIT + HISTORY);
    sync();
    remote.shell(GIT + "git read-tree small");
    sync();
    remote.shell("rm -r src");
    assertEquals(List.of(), sync());
    remote.shell(GIT + "git reset -q --hard");
    sync();
    remote.shell("rm -r src");
    assertEquals(26, sync().size());
    remote.shell(GIT + "git read-tree small");
    assertEquals(List.of(), sync());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rm -rf .git",
        "rm -rf .git/objects/*",
        "echo 2 >new; git add new; git commit -qm 3; rm -r *"
      })
  void deletingTheRepositoryOrTheWorkingTreeIsHeld(String script) throws Exception {
    local.shell(GIT + HISTORY);
    sync();
    local.shell(GIT + script);
    assertTrue(sync().stream().anyMatch(problem -> problem.kind() == Problem.Kind.DELETION));
    remote.shell("test -f src/25; test $(find .git/objects -type f | wc -l) -gt 25");
  }

  @Test
  void readsEachFormatOfTheListOfTrackedFiles() throws Exception {
    for (String format : List.of("sha1", "sha256")) {
      local.shell("rm -rf .git; git init -q --object-format=" + format + "; mkdir -p d");
      local.shell("touch d/one d/other x; git add d; git add -N x");
      for (int version : List.of(3, 4)) {
        local.shell("git update-index --index-version " + version);
        assertEquals(
            Optional.of(Set.of("d/one", "d/other", "x")),
            RepositoryLayout.trackedFiles(Files.readAllBytes(local.root.resolve(".git/index"))));
      }
    }
    ByteBuffer dirstate = ByteBuffer.allocate(40 + 2 * 18).position(40);
    dirstate.put((byte) 'n').put(new byte[12]).putInt(1).put((byte) 'a');
    dirstate.put((byte) 'r').put(new byte[12]).putInt(1).put((byte) 'b');
    assertEquals(Optional.of(Set.of("a")), RepositoryLayout.trackedFiles(dirstate.array()));
    assertEquals(Optional.empty(), RepositoryLayout.trackedFiles(TestFolder.random(100)));
  }
}
