package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileLock;
import io.skerry.client.LockHolder;
import io.skerry.client.LockSpec;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestJvm;
import io.skerry.testkit.cluster.TestNamespaces;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests advisory locks across clients, including leader failover and suspended clients.
@Tag("e2e")
final class LocksTest {
  private static final int DATA_GROUP = 1;
  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final int LEASE_MILLIS = 4_000;
  private static final LockSpec FULL_RANGE = LockSpec.exclusive(0, Long.MAX_VALUE);

  @TempDir static Path directory;
  private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    ClusterSpec spec = ClusterSpec.standard().withSetting("sessionLease", LEASE_MILLIS + "ms");
    cluster = LocalCluster.start(spec, directory);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static FileEditor edit(Skerry client, String path) throws SkerryException {
    return client.files().edit(path, CreateOptions.defaults().updating());
  }

  /// Acquires a lock on a new thread.
  private static CompletableFuture<Optional<FileLock>> lockAsync(FileEditor editor, LockSpec spec) {
    CompletableFuture<Optional<FileLock>> future = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            future.complete(editor.lock(spec, TIMEOUT));
          } catch (SkerryException | InterruptedException | RuntimeException e) {
            future.completeExceptionally(e);
          }
        });
    return future;
  }

  private static FileLock awaitLock(CompletableFuture<Optional<FileLock>> future) throws Exception {
    return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).orElseThrow();
  }

  @Test
  void lockHasKindFencingTokenAndHolder() throws Exception {
    try (Skerry one = cluster.connect("alice");
        Skerry other = cluster.connect("alice");
        FileEditor a = edit(one, "/demo/exclude");
        FileEditor b = edit(other, "/demo/exclude")) {
      FileLock first = a.tryLock(LockSpec.exclusive(10, 10)).orElseThrow();
      assertTrue(b.tryLock(LockSpec.wholeFile(/* exclusive= */ true)).isPresent());
      FileLock adjacent = b.tryLock(LockSpec.exclusive(20, Long.MAX_VALUE)).orElseThrow();
      assertTrue(adjacent.fencingToken() > first.fencingToken());
      LockHolder holder =
          other.files().locks().findConflict(b.inodePath(), LockSpec.shared(0, 15)).orElseThrow();
      assertEquals(10, holder.lock().start());
      assertEquals(19, holder.lock().end());
      assertEquals("user/alice", holder.principal());
      assertFalse(holder.local());
      try (Skerry reader = cluster.connect("bob")) {
        // SQLite asks this about a database that it may only read.
        var write = LockSpec.exclusive(0, 15);
        assertTrue(reader.files().locks().findConflict("/demo/exclude", write).isPresent());
      }
    }
  }

  @Test
  void revokingRoleReleasesLocks() throws Exception {
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob")) {
      admin
          .cluster()
          .createNamespace(TestNamespaces.plain("roles").withOwner("alice").withMode(0777));
      try (FileEditor bobEditor = edit(bob, "/roles/f")) {
        FileLock lock = bobEditor.tryLock(FULL_RANGE).orElseThrow();
        bob.files().setMode("/roles/f", 0666);

        alice.cluster().grantRole("roles", "everybody", NamespaceRole.READER);

        try (FileEditor aliceEditor = edit(alice, "/roles/f")) {
          awaitLock(lockAsync(aliceEditor, FULL_RANGE)).close();
        }
        assertFalse(lock.isValid());
      }
    }
  }

  @Test
  void waiterAcquiresLockAfterFailover() throws Exception {
    try (Skerry one = cluster.connect("alice");
        Skerry other = cluster.connect("alice");
        FileEditor a = edit(one, "/demo/woken");
        FileEditor b = edit(other, "/demo/woken")) {
      FileLock first = a.tryLock(FULL_RANGE).orElseThrow();
      CompletableFuture<Optional<FileLock>> future = lockAsync(b, FULL_RANGE);
      String leader = cluster.awaitLeader(DATA_GROUP);
      cluster.kill(leader);
      first.close();
      FileLock second = awaitLock(future);
      assertTrue(second.fencingToken() > first.fencingToken());
      assertTrue(a.tryLock(FULL_RANGE).isEmpty());
      cluster.restart(leader);
    }
  }

  @Test
  void failoverNeitherLosesNorDuplicatesLocks() throws Exception {
    try (Skerry one = cluster.connect("alice");
        Skerry other = cluster.connect("alice");
        FileEditor a = edit(one, "/demo/hundred");
        FileEditor b = edit(other, "/demo/hundred")) {
      List<FileLock> locks = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        locks.add(a.tryLock(LockSpec.exclusive(2L * i, 1)).orElseThrow());
      }
      String leader = cluster.awaitLeader(DATA_GROUP);
      cluster.kill(leader);
      for (int i = 0; i < 100; i++) {
        assertTrue(b.tryLock(LockSpec.shared(2L * i, 1)).isEmpty(), "lost lock " + i);
      }
      for (int i = 0; i < 100; i += 10) {
        assertTrue(locks.get(i).isValid());
        locks.get(i).close();
        assertTrue(b.tryLock(LockSpec.exclusive(2L * i, 1)).isPresent());
        assertTrue(a.tryLock(LockSpec.exclusive(2L * i, 1)).isEmpty());
      }
      cluster.restart(leader);
    }
  }

  @Test
  void detectsDeadlock() throws Exception {
    try (Skerry one = cluster.connect("alice");
        Skerry other = cluster.connect("alice");
        FileEditor a = edit(one, "/demo/circle");
        FileEditor b = edit(other, "/demo/circle")) {
      FileLock left = a.tryLock(LockSpec.exclusive(0, 1)).orElseThrow();
      FileLock right = b.tryLock(LockSpec.exclusive(1, 1)).orElseThrow();
      CompletableFuture<Optional<FileLock>> firstWaiter = lockAsync(a, LockSpec.exclusive(1, 1));
      CompletableFuture<Optional<FileLock>> secondWaiter = lockAsync(b, LockSpec.exclusive(0, 1));
      CompletableFuture.anyOf(firstWaiter.handle((l, e) -> l), secondWaiter.handle((l, e) -> l))
          .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      boolean first = firstWaiter.isDone();
      ExecutionException failure =
          assertThrows(
              ExecutionException.class, () -> awaitLock(first ? firstWaiter : secondWaiter));
      SkerryException deadlock = assertInstanceOf(SkerryException.class, failure.getCause());
      assertEquals(ErrorCode.DEADLOCK, deadlock.errorCode());
      (first ? left : right).close();
      awaitLock(first ? secondWaiter : firstWaiter).close();
    }
  }

  @Test
  void lockWaitIsInterruptible() throws Exception {
    try (Skerry one = cluster.connect("alice");
        Skerry other = cluster.connect("alice");
        FileEditor a = edit(one, "/demo/interrupted");
        FileEditor b = edit(other, "/demo/interrupted")) {
      FileLock first = a.tryLock(FULL_RANGE).orElseThrow();
      CompletableFuture<Boolean> ended = new CompletableFuture<>();
      Thread waiter =
          Thread.ofPlatform()
              .start(() -> {
                try {
                  ended.complete(b.lock(FULL_RANGE, TIMEOUT).isEmpty());
                } catch (InterruptedException e) {
                  ended.complete(true);
                } catch (SkerryException e) {
                  ended.completeExceptionally(e);
                }
              });
      waiter.interrupt();
      assertTrue(ended.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      first.close();
      assertTrue(a.tryLock(FULL_RANGE).isPresent());
    }
  }

  @Test
  void suspendedHolderIsFenced() throws Exception {
    Process locker = startLocker("/demo/fenced");
    try (Skerry other = cluster.connect("alice");
        BufferedReader lines = locker.inputReader()) {
      assertEquals("locked", lines.readLine());
      signal(locker, "STOP");
      try (FileEditor editor = edit(other, "/demo/fenced")) {
        FileLock lock =
            awaitLock(lockAsync(editor, FULL_RANGE)); // blocks until the session expires
        editor.write(0, new byte[] {3}, 0, 1);
        lock.close();
        signal(locker, "CONT");
        locker.getOutputStream().write('\n');
        locker.getOutputStream().flush();
        assertEquals("LOCK_LOST", lines.readLine());
        byte[] content = new byte[1];
        assertEquals(1, editor.read(0, content, 0, 1));
        assertArrayEquals(new byte[] {3}, content);
        editor.tryLock(FULL_RANGE).orElseThrow().close();
      }
    } finally {
      locker.destroyForcibly().waitFor();
    }
  }

  private static Process startLocker(String path) throws IOException {
    List<String> command = TestJvm.client(Locker.class, "-Xmx64m");
    command.addAll(List.of(cluster.identity("alice").toString(), path));
    command.addAll(cluster.metadataServers());
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  private static void signal(Process process, String name) throws Exception {
    int code =
        new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor();
    assertEquals(0, code);
  }
}
