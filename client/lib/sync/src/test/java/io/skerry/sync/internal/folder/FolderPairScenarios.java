package io.skerry.sync.internal.folder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.disk.DiskBackend;
import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.engine.SyncPair;
import io.skerry.sync.internal.engine.pair.SyncOptions;
import io.skerry.sync.internal.state.Database;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The engine between two real folders.
@ResourceLock(TestFolder.LOCK)
abstract class FolderPairScenarios {
  @TempDir Path temp;
  TestFolder local;
  TestFolder remote;
  SyncState state;

  /// The other folder always uses the Linux backend.
  abstract DiskBackend localBackend();

  @BeforeEach
  void open() throws IOException {
    local = new TestFolder(temp.resolve("local"), localBackend());
    remote = new TestFolder(temp.resolve("remote"));
    state = SyncState.inMemory();
    local.write("d/f", "one");
    local.write("g", "two");
    sync();
  }

  @AfterEach
  void close() throws IOException {
    state.close();
    local.close();
    remote.close();
  }

  SyncReport sync() throws IOException {
    return local.pairWith(remote, state).sync(Scan.RETRY);
  }

  /// Returns the paths of the problems of a pass, all of which must be waiting for a database.
  List<String> waitingPaths() throws IOException {
    List<Problem> problems = sync().problems();
    for (Problem problem : problems) {
      assertEquals(Problem.Kind.BUSY, problem.kind(), problem.toString());
      assertTrue(problem.message().contains("database"), problem.toString());
    }
    return problems.stream().map(Problem::path).toList();
  }

  @Test
  void anOpenDatabaseWaitsUntilItIsClosed() throws Exception {
    Optional<Path> file = Optional.of(local.root.resolve("d/History"));
    Database.open(file, 1, List.of("CREATE TABLE t (a)")).close();
    assertEquals(List.of(), waitingPaths());
    String closed = remote.shell("cksum d/*");

    try (Database database = Database.open(file, 1, List.of())) {
      database.execute("INSERT INTO t VALUES (1)");
      database.execute("PRAGMA wal_checkpoint");
      database.execute("INSERT INTO t VALUES (2)");
      local.shell("chmod 600 d/History");
      local.write("g", "other files do not wait");

      assertEquals(List.of("d/History", "d/History-shm", "d/History-wal"), waitingPaths());
      assertEquals(closed, remote.shell("cksum d/*"));
      assertEquals("600", remote.shell("stat -c %a d/History"));
      assertEquals("other files do not wait", remote.read("g"));
    }

    assertEquals(List.of(), waitingPaths());
    try (Database copy =
        Database.open(Optional.of(remote.root.resolve("d/History")), 1, List.of())) {
      assertEquals(2, copy.number("SELECT count(*) FROM t"));
    }
  }

  @Test
  void scenario1MissingRootDeletesNothing() throws Exception {
    local.shell("rm -r .skerry-sync d");
    assertThrows(IOException.class, this::sync);
    assertEquals("one", remote.read("d/f"));
  }

  private void switchToCopy(String command) throws Exception {
    TestFolder.shell(temp, "mv local old; " + command);
    assertThrows(IOException.class, this::sync);
    local.reopen();
  }

  @Test
  void scenario2AnIncompleteCopyDeletesAndRevertsNothing() throws Exception {
    local.write("h", "new");
    sync();
    switchToCopy("cp -a old local; cd local; rm -r d; echo old >h; touch -d 2020-01-01 h");
    for (int pass = 0; pass < 2; pass++) {
      assertEquals(Problem.Kind.DELETION, sync().problems().get(0).kind());
    }
    assertEquals("new", remote.read("h"));
    assertEquals(List.of("old\n"), remote.conflictCopies("h"));
    assertTrue(local.pairWith(remote, state).restoreDeletions().isComplete());
    assertEquals("one", local.read("d/f"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cp -a old local", "cp -r old local; chmod -R 777 local/d"})
  void aCopyCatchesUp(String command) throws Exception {
    local.shell("echo 1 >edited; echo 1 >mine; chmod 600 d/f");
    sync();
    switchToCopy(command);
    remote.shell("rm g; echo 2 >edited");
    local.shell("echo 3 >mine");
    assertEquals(List.of(), sync().problems());
    for (TestFolder folder : List.of(local, remote)) {
      assertEquals("d edited mine 2 3", folder.shell("echo * $(cat edited mine)"));
    }
    assertEquals("600", remote.shell("stat -c %a d/f"));
    local.shell("rm d/f");
    assertEquals(List.of(), sync().problems());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"\ufeffRésumé\r\n", "a\r\n\ufeffRésumé \r\n", "a\rRésumé", "Re\u0301sume\u0301"})
  void rulesMeanTheSameInEveryFormOfUtf8(String rules) throws Exception {
    local.write("Résumé", "secret");
    local.write(".skerryignore", rules);
    assertEquals(List.of(), sync().problems());
    assertEquals("d g", remote.shell("echo *"));
  }

  @ParameterizedTest
  @CsvSource({
    "UTF-16, d/key, is not UTF-8 text",
    "UTF-16LE, d/key, is not UTF-8 text",
    "windows-1252, d/key Résumé, is not UTF-8 text",
    "UTF-8, d\\key, line 1 has a backslash",
    "UTF-8, \"d/key\", line 1 is in quotation marks",
    "UTF-8, d\\*, line 1 has a backslash"
  })
  void nothingIsUploadedUnderRulesThatCouldBeMisread(String charset, String rule, String cause)
      throws Exception {
    local.write("d/key", "secret");
    local.write("new", "public");
    Files.writeString(local.root.resolve(".skerryignore"), rule + "\r\n", Charset.forName(charset));
    SyncReport report = sync();
    assertEquals(0, report.uploaded().changes());
    assertTrue(report.problems().toString().contains(".skerryignore: " + cause), report::toString);
    local.write(".skerryignore", "d/key");
    assertEquals(List.of(), sync().problems());
    assertEquals("d/f new", remote.shell("echo d/* n*"));
  }

  @Test
  void watchesFollowTheRules() throws Exception {
    local.shell("mkdir -p d/cache/x private; echo cache/ >d/.skerryignore");
    local.shell("echo /private >$state/ignore; echo '!private' >.skerryignore");
    SyncPair pair = local.pairWith(remote, state);
    pair.watch(() -> {});
    assertEquals(List.of(), pair.sync(Scan.CHANGES).problems());
    assertEquals(List.of("d"), watched("d", "d/cache", "d/cache/x", "private"));
    assertEquals("d g", remote.shell("echo *"));
    local.shell(": >d/.skerryignore; : >$state/ignore");
    pair.sync(Scan.CHANGES);
    assertEquals(List.of("d/cache/x", "private"), watched("d/cache/x", "private"));
    assertEquals("d/cache/x private", remote.shell("echo d/cache/* p*"));
    remote.shell("echo d/ >.skerryignore");
    pair.sync(Scan.CHANGES);
    pair.sync(Scan.CHANGES);
    assertEquals(List.of("private"), watched("d", "d/cache/x", "private"));
  }

  /// Returns those of the local directories that this process has an inotify watch on.
  private List<String> watched(String... directories) throws Exception {
    String watches = local.shell("cat /proc/$PPID/fdinfo/* 2>/dev/null | grep ^inotify");
    List<String> found = new ArrayList<>();
    for (String directory : directories) {
      Object inode = Files.getAttribute(local.root.resolve(directory), "unix:ino");
      if (watches.contains(" ino:%x ".formatted((Long) inode))) {
        found.add(directory);
      }
    }
    return found;
  }

  @Test
  void scenario3UnreadableDirectoryIsNotADeletion() throws Exception {
    remote.unprivileged(() -> {});
    for (String mode : List.of("000", "400", "100")) {
      local.shell("chmod " + mode + " d");
      local.unprivileged(() -> assertFalse(sync().isComplete()));
      local.shell("chmod 755 d");
      assertEquals("one", remote.read("d/f"));
    }
  }

  @Test
  void watchedFoldersConvergeAfterEachKindOfChange() throws Exception {
    local.endpoint.watch(() -> {});
    remote.endpoint.watch(() -> {});
    Files.write(local.root.resolve("large"), TestFolder.random(6 << 20));
    SyncPair pair =
        new SyncPair(
            local.endpoint,
            remote.endpoint,
            state,
            SyncOptions.defaults("laptop"),
            SyncListener.NONE);
    String listing = "find * -printf '%p %y %m %l\\n' -type f -exec cksum {} + | sort";
    for (String script :
        List.of(
            "mkdir -p many/x; for i in $(seq 300); do echo $i > many/x/$i; done",
            "echo more >> large",
            "mv d e; echo edit > e/f",
            "mv g h; chmod 700 h",
            "touch -d 2020-01-01 h",
            "echo mine > h; echo theirs > ../remote/h",
            "rm -r e; ln -s many e",
            "rm e h; mkdir e h; cp large h; ln large e",
            "echo back > ../remote/h/new; rm ../remote/large")) {
      local.shell(script);
      assertEquals(List.of(), pair.sync(Scan.CHANGES).problems(), script);
      assertEquals(local.shell(listing), remote.shell(listing), script);
      SyncReport again = pair.sync(Scan.CHANGES);
      assertEquals(0, again.uploaded().changes() + again.downloaded().changes(), script);
    }
    assertEquals(List.of("mine\n"), remote.conflictCopies("h"));
  }

  @Test
  void renameToAnInvalidNameDeletesNothing() throws Exception {
    SyncPair pair = local.pairWith(remote, state);
    pair.watch(() -> {});
    local.shell("mv g \"$(printf 'g\\377')\"");
    for (Scan scan : List.of(Scan.FULL, Scan.RETRY, Scan.RETRY)) {
      assertEquals(2, pair.sync(scan).problems().size());
    }
    assertEquals("two", remote.read("g"));
    local.shell("rm g?");
    assertEquals(1, pair.sync(Scan.FULL).uploaded().deleted());
  }
}
