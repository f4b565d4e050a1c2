package io.skerry.testkit.mount;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Tests flock(2) and fcntl(2) locks across two mounts of one directory. The JDK's `FileLock` uses
/// fcntl(2).
final class MountLocksTest extends MountFixture {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String SELECT = "select n from t order by n";

  private static Process flock(Path file, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("flock"));
    boolean option = arguments.length > 0 && arguments[0].startsWith("-");
    if (option) {
      command.add(arguments[0]);
    }
    command.add(file.toString());
    command.addAll(List.of(arguments).subList(option ? 1 : 0, arguments.length));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  private static int awaitExit(Process process) throws InterruptedException {
    assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "flock did not exit");
    return process.exitValue();
  }

  private static boolean isLocked(Path file) throws Exception {
    return awaitExit(flock(file, "-n", "true")) == 1;
  }

  @Test
  void flockIsExclusiveAcrossMounts() throws Exception {
    Path one = dir("one").resolve("f");
    Path other = dir("other").resolve("f");
    Files.createFile(one);
    Process holder = flock(one, "cat");
    await().atMost(TIMEOUT).until(() -> isLocked(other));
    List<Process> waiting = new ArrayList<>();
    for (int i = 0; i < 24; i++) { // more waiters than FUSE worker threads
      waiting.add(flock(other, "true"));
    }
    assertTrue(Files.exists(other));
    Process timedWaiter =
        new ProcessBuilder("timeout", "1", "flock", other.toString(), "true").start();
    assertEquals(124, awaitExit(timedWaiter));
    assertTrue(waiting.stream().allMatch(Process::isAlive));
    holder.getOutputStream().close(); // makes cat exit
    assertEquals(0, awaitExit(holder));
    for (Process process : waiting) {
      assertEquals(0, awaitExit(process));
    }
    // The kernel sends RELEASE asynchronously.
    await().atMost(TIMEOUT).until(() -> !isLocked(one));
  }

  @Test
  void lockRevealsRemoteWritesDespiteBufferedData() throws Exception {
    Path one = dir("one").resolve("f");
    Files.write(one, new byte[100]);
    try (FileChannel a = FileChannel.open(one, READ, WRITE);
        FileChannel b = FileChannel.open(dir("other").resolve("f"), READ, WRITE)) {
      assertArrayEquals(new byte[100], read(a, 0, 100));
      a.write(ByteBuffer.wrap(new byte[] {1}), 0);
      try (FileLock _ = b.lock(1, 1, false)) {
        b.write(ByteBuffer.wrap(new byte[] {2}), 1);
      }
      try (FileLock _ = a.lock(1, 1, false)) {
        assertArrayEquals(new byte[] {1, 2}, read(a, 0, 2));
      }
    }
  }

  @Test
  void ofdLockIsReleasedOnClose() throws Exception {
    Path one = dir("one").resolve("f");
    Files.createFile(one);
    // Locks the whole file (F_OFD_SETLK, F_WRLCK) until standard input is closed.
    String script =
        "open(F, '+<', $ARGV[0]) and fcntl(F, 37, my $l = pack('s x30', 1)) or die $!;"
            + " syswrite(STDOUT, '.'); <STDIN>";
    Process holder = new ProcessBuilder("perl", "-e", script, one.toString()).start();
    assertEquals('.', holder.getInputStream().read());
    try (FileChannel other = FileChannel.open(dir("other").resolve("f"), READ, WRITE)) {
      assertNull(other.tryLock());
      holder.getOutputStream().close();
      assertEquals(0, awaitExit(holder));
      await().atMost(TIMEOUT).until(() -> other.tryLock() != null);
    }
  }

  @Test
  void locksOfUnreachableMountExpireAndItsDatabaseWritesAreFenced() throws Exception {
    MountProcess paused = mount("one");
    Path other = dir("other").resolve("f");
    Files.createFile(other);
    Process holder = flock(paused.dir().resolve("f"), "cat");
    await().atMost(TIMEOUT).until(() -> isLocked(other));
    try (var former = new Sqlite(paused.dir(), "rwc");
        var successor = new Sqlite(dir("other"), "rwc")) {
      assertEquals("", former.run("pragma journal_mode=wal", "create table t(n)", insert(1)));
      assertEquals("", former.run("pragma synchronous=off", insert(8))); // stays buffered
      shell(directory, "kill -STOP " + paused.pid());
      try {
        assertEquals(0, awaitExit(flock(other, "true"))); // blocks until the session expires
        assertEquals("1 2", successor.run(insert(2), SELECT));
      } finally {
        shell(directory, "kill -CONT " + paused.pid());
      }
      former.exit(); // tries to commit the buffered row and to checkpoint
      assertEquals("", successor.run(insert(3)));
      successor.kill(); // leaves the log to be recovered
    }
    holder.destroyForcibly().waitFor();
    try (var again = new Sqlite(dir("other"), "rw")) {
      assertEquals("1 2 3", again.run(SELECT));
    }
  }

  /// A process with one connection to the SQLite database `db`.
  private static final class Sqlite implements AutoCloseable {
    private static final String SCRIPT =
        """
        import sqlite3, sys
        db = sqlite3.connect(sys.argv[1], uri=True, isolation_level=None)
        for statement in sys.stdin:
          try: print(*[row[0] for row in db.execute(statement)], flush=True)
          except sqlite3.Error: print('failed', flush=True)
        db.close()
        """;

    private final Process process;

    Sqlite(Path dir, String mode) throws IOException {
      String uri = "file:" + dir.resolve("db") + "?mode=" + mode;
      process = new ProcessBuilder("python3", "-c", SCRIPT, uri).redirectErrorStream(true).start();
    }

    /// Returns the first column of the last statement's rows, or "failed" after any error.
    String run(String... statements) throws IOException {
      String result = "";
      for (int i = 0; i < statements.length && !"failed".equals(result); i++) {
        process.outputWriter().append(statements[i]).append('\n').flush();
        result = process.inputReader().readLine();
      }
      return result;
    }

    void kill() throws InterruptedException {
      process.destroyForcibly().waitFor();
    }

    /// Closes the connection.
    void exit() throws IOException {
      process.outputWriter().close();
      process.onExit().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    @Override
    public void close() throws IOException {
      exit();
    }
  }

  @Test
  void sqliteInWalModeIsUsableFromOneMountAtATime() throws Exception {
    try (var first = new Sqlite(dir("one"), "rwc");
        var second = new Sqlite(dir("one"), "rwc");
        var remote = new Sqlite(dir("other"), "rwc")) {
      assertEquals("", first.run("pragma journal_mode=wal", "create table t(n)", insert(1)));
      assertEquals("1 2", second.run("pragma synchronous=off", insert(2), SELECT));
      assertEquals("failed", remote.run(insert(9)));
      try (var reader = new Sqlite(dir("other"), "ro")) {
        assertEquals("failed", reader.run(SELECT));
      }
      assertTrue(log("other").contains("/db-shm: the database is open on another mount"));
      assertEquals("1 2 3", first.run(insert(3), "pragma wal_checkpoint(truncate)", SELECT));
      first.exit();
      assertEquals("failed", remote.run(SELECT));
      assertEquals("", second.run(insert(4)));
      second.exit();

      // The refused connection has kept the database and its log open.
      assertEquals("1 2 3 4 5", remote.run(insert(5), SELECT));
    }
    try (var again = new Sqlite(dir("one"), "rw")) {
      assertEquals("1 2 3 4 5", again.run(SELECT));
    }
  }

  @Test
  void sqliteWithRollbackJournalIsSharedBetweenMounts() throws Exception {
    try (var first = new Sqlite(dir("one"), "rwc");
        var second = new Sqlite(dir("other"), "rwc")) {
      assertEquals("", first.run("create table t(n)", insert(1)));
      assertEquals("1 2", second.run(insert(2), SELECT));
      assertEquals("1 2 3", first.run(insert(3), SELECT));
    }
  }

  private static String insert(int value) {
    return "insert into t values(" + value + ")";
  }

  /// Makes the calls with which these libraries attach to their shared memory.
  @Test
  void sharedMemoryOfLmdbAndBerkeleyDbIsRefusedOnSecondMount() throws Exception {
    String script =
        """
        import fcntl
        def attach(path, size):
          try:
            file = os.open(path, os.O_CREAT | os.O_RDWR)
            os.ftruncate(file, size)
            if '__db' not in path: fcntl.lockf(file, fcntl.LOCK_SH, 1, 0)
            return 'ok'
          except OSError as e: return errno.errorcode[e.errno]
        for name, size in ('lock.mdb', 8192), ('x-lock', 8192), ('__db.001', 8192), ('y-lock', 0):
          print(attach(name, size), attach(name, size), attach('%s/' + name, size))
        """
            .formatted(dir("other"));
    assertEquals("ok ok ENOLCK\n".repeat(3) + "ok ok ok", python(dir("one"), script));
  }

  @Test
  void unlockCommitsWhatWasStoredThroughAMapping() throws Exception {
    Files.write(dir("one").resolve("f"), new byte[1]);
    String script =
        """
        import fcntl
        files = [os.open(path, os.O_RDWR) for path in ('f', '%s/f')]
        maps = [mmap.mmap(file, 1) for file in files]
        for lock in fcntl.lockf, fcntl.flock:
          for i in 0, 1, 1, 0, 1, 0:
            lock(files[i], fcntl.LOCK_EX)
            maps[i][0] += 1
            lock(files[i], fcntl.LOCK_UN)
        print(maps[0][0])
        """
            .formatted(dir("other"));
    assertEquals("12", python(dir("one"), script));
  }
}
