package io.skerry.sync.folder;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.TrustStore;
import io.skerry.proto.types.Macs;
import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.engine.SyncPair;
import io.skerry.sync.internal.engine.pair.SyncOptions;
import io.skerry.sync.internal.folder.FolderEndpoint;
import io.skerry.sync.internal.folder.TestFolder;
import io.skerry.sync.internal.state.RecordCipher;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The folder `a` is moved, copied, restored and migrated. It is synchronized with `remote`, has a
/// rule for the file `private`, and has retained the file `deleted`.
@ParameterizedClass
@ValueSource(strings = {"", "1"})
@ResourceLock(TestFolder.LOCK)
class FolderStateTest {
  private static final String OLD_ID = "0123456789abcdef".repeat(2);

  @Parameter String portable = "";
  @TempDir Path temp;

  private FolderState folder(String name) {
    var variables = Map.of("SKERRY_PORTABLE", portable);
    return new FolderState(
        temp.resolve(name), new ProcessEnvironment(variables, temp, temp.resolve("home")));
  }

  private Path state(String name) throws IOException {
    return folder(name).find().orElseThrow();
  }

  private String shell(String script) throws Exception {
    return TestFolder.shell(temp, script);
  }

  private SyncReport sync(String name) throws IOException {
    try (FolderEndpoint local = folder(name).open("laptop", notice -> {});
        FolderEndpoint remote = folder("remote").open("other", notice -> {});
        SyncState base =
            SyncState.open(state(name).resolve(FolderState.DATABASE), RecordCipher.NONE)) {
      return new SyncPair(local, remote, base, SyncOptions.defaults("laptop"), SyncListener.NONE)
          .sync(Scan.RETRY);
    }
  }

  @BeforeEach
  void synchronize() throws Exception {
    shell("mkdir a remote; cd a; echo 1 >f; echo 1 >g; echo secret | tee deleted >private");
    new DeviceRules(temp.resolve("a"), folder("a").user()).add(List.of("private"));
    sync("a");
    shell("rm remote/deleted");
    sync("a");
    new FolderBinding("cluster", FolderSettings.of(temp.resolve("a"), "/ns/a", "laptop"))
        .write(state("a"));
  }

  private void assertOnlyMarked(String name) throws Exception {
    assertEquals("has-rules id lock position", shell("cd " + name + "/.skerry-sync; echo *"));
    assertEquals("secret", shell("cat " + state(name) + "/kept/*/*deleted"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"mv a b", "cp -a a b; rm -r a"})
  void aMovedFolderContinues(String move) throws Exception {
    Path before = state("a");
    shell(move + "; rm remote/g; echo 2 >b/f");
    assertEquals(List.of(), sync("b").problems());
    assertEquals(before, state("b"));
    assertEquals("b/f b/private remote/f 2", shell("echo b/* remote/* $(cat remote/f)"));
    assertOnlyMarked("b");
  }

  @Test
  void aCopyGetsItsOwnStateAndDeletesNothing() throws Exception {
    shell("cp -a a b; rm b/g");
    assertEquals(Problem.Kind.DELETION, sync("b").problems().get(0).kind());
    assertNotEquals(state("a"), state("b"));
    assertEquals("remote/f remote/g", shell("echo remote/*"));
    shell("rm a/g");
    assertEquals(List.of(), sync("a").problems());
    assertEquals("remote/f", shell("echo remote/*"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"mv backup b", "rm -r a; mv backup b", "cp -a backup/. a; rm a/h; mv a b"})
  void aCopyThatIsOlderThanTheStateNeitherDeletesNorOverwrites(String restore) throws Exception {
    shell("cp -a a backup; echo 2 >a/f; echo 2 >a/h");
    sync("a");
    shell(restore + "; echo 3 >b/f");
    assertEquals(List.of(), sync("b").problems());
    assertEquals("2\n3\n2", shell("cd remote; cat f f.conflict-* h; test ! -e private"));
  }

  @Test
  void anEmptyMountPointDeletesNothingAndLeavesTheStateToTheDisk() throws Exception {
    shell("mv a disk; mkdir a");
    assertTrue(folder("a").find().isEmpty());
    assertEquals(0, sync("a").uploaded().changes());
    shell("rm -r a; mv disk a; rm a/g");
    sync("a");
    assertEquals("remote/f", shell("echo remote/*"));
  }

  @Test
  void aFolderThatHasLostItsRulesIsRefused() throws Exception {
    shell("rm -r " + state("a"));
    assertThrows(IOException.class, () -> sync("a"));
  }

  @Test
  void rulesInTheMarkerAreNotSilentlyIgnored() throws Exception {
    shell("echo g >a/.skerry-sync/ignore");
    assertThrows(IOException.class, () -> sync("a"));
  }

  @Test
  void theRetainedFilesOfADeletedFolderExpire() throws Exception {
    String kept = state("a") + "/kept";
    shell("touch -d '31 days ago' " + kept + "/*");
    AbandonedStates.expire(folder("remote"));
    assertOnlyMarked("a");
    shell("rm -r a");
    AbandonedStates.expire(folder("remote"));
    assertEquals("", shell("ls " + kept));
  }

  /// Gives `a` the layout of release 0.1.0.
  private void embedState() throws Exception {
    String settings = Files.readString(state("a").resolve(FolderState.SETTINGS), ISO_8859_1);
    byte[] mac = Macs.sign("key".getBytes(ISO_8859_1), settings.getBytes(ISO_8859_1));
    try (SyncState base =
        SyncState.open(state("a").resolve(FolderState.DATABASE), RecordCipher.NONE)) {
      base.removeProperty("positions", "LOCAL");
    }
    shell(
        "cd a/.skerry-sync; mv %s/* .; rm has-rules position location *-probe; printf %s >id"
            .formatted(state("a"), OLD_ID));
    Files.writeString(
        temp.resolve("a/.skerry-sync/settings"),
        "#" + HexFormat.of().formatHex(mac) + "\n" + settings);
    TrustStore.of(folder("a").user()).write("folder-" + OLD_ID, "key");
  }

  /// @param crash turns the migrated folder into what an interrupted migration leaves
  @ParameterizedTest
  @ValueSource(
      strings = {
        ":",
        "rm -r $new $state/kept home/.local/state/skerry/trusted/uses-*; cp -a old $new",
        "rm -r $state/kept old/id; cp -a old/. $new",
        "mkdir $new/staging; mv $state/kept/* batch; mv batch $new/staging/2999Z_0a"
      })
  void aFolderOfRelease010MigratesWithItsPendingChanges(String crash) throws Exception {
    embedState();
    shell("cp -a a/.skerry-sync old; rm a/g; echo 2 >remote/f");
    assertEquals("/ns/a", FolderBinding.read(folder("a")).orElseThrow().settings().path());
    folder("a").open("laptop", notice -> {}).close();
    shell("new=a/.skerry-sync; state=" + state("a") + "; " + crash);
    sync("a");
    assertEquals("a/f a/private remote/f 2", shell("echo a/* remote/* $(cat a/f)"));
    assertEquals("/ns/a", FolderBinding.read(folder("a")).orElseThrow().settings().path());
    assertOnlyMarked("a");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rm -r home/.local/state/skerry/trusted",
        "sed -i s,/ns/a,/ns/b, a/.skerry-sync/settings",
        "ln -sf ../../victim a/.skerry-sync/state.db"
      })
  void aForeignStateOfRelease010IsNotMigrated(String change) throws Exception {
    embedState();
    shell(change);
    assertThrows(IOException.class, () -> sync("a"));
  }
}
