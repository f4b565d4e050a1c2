package io.skerry.testkit.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.provision.PidFile;
import io.skerry.testkit.cluster.Commands;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.transfer.tree.EntryMover;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files that bob supplies never become alice's configuration, identity, sync state or hooks.
@ExtendWith(SharedCluster.class)
final class DownloadedContentTest {
  private static final String FOREIGN_STATE = "was not written by this user's sync";
  private static final String RUNS_COMMANDS = "could make Git or Mercurial run commands as you";

  private final String remote = "/demo/downloads-" + UUID.randomUUID();
  private final LocalCluster cluster;
  private final CliRun alice;
  private final CliRun bob;

  DownloadedContentTest(LocalCluster cluster, @TempDir Path homes) throws IOException {
    this.cluster = cluster;
    alice = CliRun.of(cluster, homes.resolve("alice"), List.of("alice", "admin"));
    bob = CliRun.of(cluster, homes.resolve("bob"), List.of("bob"));
    run(alice, "mkdir @");
    run(alice, "chmod 777 @");
  }

  private String run(CliRun user, String line) {
    return user.succeed(line.replace("@", remote).split(" "));
  }

  private void refused(String line, String reason) {
    CliRun.Result result = alice.run(List.of(line.replace("@", remote).split(" ")));
    assertTrue(result.exitCode() == 1 && result.err().contains(reason), line + ": " + result);
  }

  private static void write(CliRun user, String path, String text) throws IOException {
    Path file = user.home().resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private void copy(CliRun owner, String from, String to) throws IOException {
    Commands.run("cp", "-aT", owner.home() + "/" + from, alice.home() + "/" + to);
  }

  @Test
  void aPlantedClusterChangesNoIdentityAndControlsNoProcess() throws IOException {
    write(
        bob,
        "tree/.skerry/cluster.yaml",
        """
        cluster: planted
        servers: ["%s"]
        identity: alice
        identities:
          alice: {certificate: %2$s/certificate.pem, key: %2$s/key.pem, ca: %2$s/authority.pem}
        """
            .formatted(String.join("\", \"", cluster.metadataServers()), cluster.identity("bob")));
    PidFile.standalone(bob.home().resolve("tree/.skerry")).write(ProcessHandle.current().pid());
    run(bob, "put -r tree @");
    run(alice, "get -r @/tree/. .");

    run(alice, "touch @/secret");
    assertEquals("alice", run(alice, "stat -c %U @/secret"));
    for (String command : List.of("dev status", "dev start", "quickstart")) {
      refused(command, "may have come with a download");
    }
  }

  @Test
  void aFolderWhoseRulesAreElsewhereIsRefusedAndLeftAsItIs() throws IOException {
    write(bob, "tree/sub/file", "text");
    run(bob, "sync ignore tree private");
    run(bob, "sync tree @/inbox");
    copy(bob, "tree", "tree");
    for (String line :
        List.of(
            "sync tree @/inbox",
            "sync --reset tree @/other",
            "sync --dry-run tree @/inbox",
            "sync add tree @/inbox",
            "sync confirm tree/sub",
            "sync conflicts tree/sub",
            "sync resolve tree/sub/file --keep local",
            "sync verify tree")) {
      refused(line, FOREIGN_STATE);
    }
    Commands.run("diff", "-r", bob.home() + "/tree", alice.home() + "/tree");

    String records = ".local/state/skerry/folders";
    Files.createDirectories(alice.home().resolve(records));
    copy(bob, records, records);
    run(alice, "sync conflicts tree");
  }

  @Test
  void aCopyOfAFolderHasNeitherDeletedFilesNorState() throws IOException {
    write(alice, "mine/file", "text");
    write(alice, "mine/pay", "secret");
    run(alice, "sync mine @/mine");
    run(alice, "rm @/mine/pay");
    run(alice, "sync mine @/mine");
    Commands.run("grep", "-rq", "secret", run(alice, "sync kept mine"));
    Commands.run("sh", "-c", "! grep -rq -e secret -e mine \"$0\"", alice.home() + "/mine");

    write(alice, "mine/.skerry-sync/kept/as-in-0.1.0", "secret");
    run(alice, "put -r mine @/backup");
    run(alice, "put -r mine/.skerry-sync @/backup");
    assertEquals(remote + "/backup/file", run(alice, "find @/backup -mindepth 1"));

    Commands.run("cp", "-a", alice.home() + "/mine", bob.home().toString());
    run(bob, "sync mine @/bobs");
    assertEquals("file", run(bob, "ls -a @/bobs"));
  }

  @Test
  void anOldCopyOfAFolderRevivesNothing() throws IOException {
    for (String name :
        List.of("deleted", "gone/file", "replaced", "edited", "same-size", "unseen")) {
      write(alice, "mine/" + name, name);
    }
    run(alice, "sync mine @/mine");
    copy(alice, "mine", "old");
    run(alice, "rm -r @/mine/deleted @/mine/gone @/mine/edited");
    write(alice, "mine/replaced", "newer");
    write(alice, "mine/added", "added");
    run(alice, "sync mine @/mine");
    run(alice, "rm @/mine/unseen");
    write(alice, "old/edited", "EDITED");
    write(alice, "old/same-size", "SAME-SIZE");
    write(alice, "old/new", "new");

    alice.run(List.of("sync", "old", remote + "/mine"));
    run(alice, "get -r @/mine result");
    Commands.run(
        "diff", "-r", "-x", ".skerry-sync", alice.home() + "/old", alice.home() + "/result");
    List<String> contents = new ArrayList<>();
    for (String path : run(alice, "find @/mine -mindepth 1").lines().toList()) {
      contents.add(alice.succeed("cat", path));
    }
    assertEquals(
        List.of("EDITED", "SAME-SIZE", "added", "new", "newer", "same-size"),
        contents.stream().sorted().toList());
  }

  /// Returns which of the settings and the hook of alice's repository name a command.
  private List<String> commandsIn(String repository) throws IOException {
    List<String> found = new ArrayList<>();
    for (String name : List.of("config", "hooks/pre-commit")) {
      Path file = alice.home().resolve(repository + "/.git/" + name);
      if (Files.exists(file) && Files.readString(file).contains("command")) {
        found.add(name);
      }
    }
    return found;
  }

  @Test
  void hooksAndSettingsArriveOnlyIfNobodyElseCanHaveWrittenThem() throws IOException {
    String top = "/repositories-" + UUID.randomUUID(); // Unlike /demo, it keeps versions.
    run(alice, "--as admin namespace create " + top.substring(1) + " --owner alice");
    String repository = top + "/r";
    List<String> both = List.of("config", "hooks/pre-commit");
    write(alice, "laptop/.git/config", "[core]\npager = command\n");
    write(alice, "laptop/.git/hooks/pre-commit", "command");
    run(alice, "sync laptop " + repository);
    run(alice, "sync desktop " + repository);
    run(alice, "get -r " + repository + " own");
    run(alice, "snapshot create " + top + " s");
    run(alice, "get -r " + top + "/.snapshots/s/r restored");
    for (String copy : List.of("desktop", "own", "restored")) {
      assertEquals(both, commandsIn(copy), copy);
    }

    run(alice, "share add " + repository + " user:bob --write");
    refused("get -r " + repository + " shared", RUNS_COMMANDS);
    assertEquals(List.of(), commandsIn("shared"));
    run(alice, "get -r --trust-repositories " + repository + " trusted");
    assertEquals(both, commandsIn("trusted"));

    write(bob, "config", "[core]\nfsmonitor = command of bob\n");
    run(bob, "put -f config " + repository + "/.git/config");
    refused("sync laptop " + repository, RUNS_COMMANDS);
    run(alice, "share remove " + repository + " user:bob");
    refused("sync laptop " + repository, RUNS_COMMANDS);
    assertFalse(Files.readString(alice.home().resolve("laptop/.git/config")).contains("bob"));
  }

  @Test
  void getDownloadsAnotherUsersRepositoriesWithoutTheirCommands() throws IOException {
    for (String repository : List.of("tree/plain/.git", "tree/hidden")) {
      Commands.run("git", "init", "-q", "--bare", bob.home() + "/" + repository);
    }
    write(bob, "tree/hidden/config", "[core]\nfsmonitor = command\n");
    run(bob, "put -r tree @");
    run(alice, "get -r @/tree/plain plain");
    refused("get -r @/tree tree", "hidden/config: not downloaded");
    assertFalse(Files.exists(alice.home().resolve("tree/hidden/config")));
    assertEquals(
        Files.readString(bob.home().resolve("tree/plain/.git/config")),
        Files.readString(alice.home().resolve("tree/plain/.git/config")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"-r", "-r --reflink"})
  void aCopyOrAMoveDoesNotMakeAnotherUsersHooksOwn(String options) throws IOException {
    for (String git : List.of("r/.git", "bare")) {
      write(alice, "tree/" + git + "/hooks/own", "command");
      write(alice, "tree/" + git + "/hooks/edited", "command");
      for (String marker : List.of("HEAD", "objects/o", "refs/r")) {
        write(alice, "tree/" + git + "/" + marker, "");
      }
    }
    write(bob, "file", "command of bob");
    run(alice, "put -r tree @");
    run(alice, "cp " + options + " @/tree @/before");
    run(alice, "chmod -R 777 @/tree");
    run(bob, "mkdir -p @/tree/src/hooks");
    for (String path :
        List.of("r/.git/hooks/edited", "bare/hooks/edited", "bare/config", "src/hooks/x")) {
      run(bob, "put -f file @/tree/" + path);
    }
    assertEquals("alice", run(alice, "stat -c %U @/tree/r/.git/hooks/edited"));

    refused("cp " + options + " @/tree @/copy", RUNS_COMMANDS);
    assertEquals(
        List.of("bare/hooks/own", "r/.git/hooks/own", "src/hooks/x"),
        run(alice, "find @/copy -type f")
            .replace(remote + "/copy/", "")
            .lines()
            .filter(it -> it.matches(".*(hooks/.*|config)"))
            .sorted()
            .toList());
    refused("cp " + options + " @/tree/src/hooks/x @/before/r/.git/hooks/new", RUNS_COMMANDS);
    run(alice, "cp --trust-repositories " + options + " @/tree @/trusted");

    run(alice, "mkdir -m 700 @/private");
    run(alice, "mv @/tree/r @/private/r");
    refused("get -r @/private/r moved", "hooks/edited: not downloaded");
    assertTrue(Files.exists(alice.home().resolve("moved/.git/hooks/own")));
  }

  @Test
  void theConsolesCopyLeavesOutAnotherUsersHooks() throws IOException {
    write(bob, "r/.git/hooks/pre-commit", "command");
    write(bob, "r/file", "text");
    run(bob, "put -r r @");
    List<Throwable> failures = new CopyOnWriteArrayList<>();
    try (Skerry client = cluster.connect("alice")) {
      var target = new EntryMover.Target(remote + "/copy", Optional.empty());
      assertFalse(
          new EntryMover(client, failures::add).copy(client.files().stat(remote + "/r"), target));
    }
    assertTrue(failures.toString().contains(RUNS_COMMANDS), failures.toString());
    assertEquals(remote + "/copy/file", run(alice, "find @/copy -type f"));
  }

  @Test
  void getDownloadsNoMarker() throws IOException {
    run(bob, "mkdir -p @/tree/.skerry-sync/staging");
    run(alice, "get -r @/tree tree");
    assertFalse(Files.exists(alice.home().resolve("tree/.skerry-sync")));
    run(alice, "sync tree @/mine");
    refused("get -r -f @/tree/. tree", "reserved for Skerry's own files");
  }

  @Test
  void aStateDirectoryWithoutContentIsAnInterruptedFirstUse() throws IOException {
    write(alice, "mine/.skerry-sync/lock", "");
    run(alice, "sync mine @/mine");
    run(alice, "sync verify mine");
  }

  @Test
  void syncStaysOutOfTheUsersOwnFiles() throws IOException {
    write(alice, "documents/letter", "text");
    Path config = alice.home().resolve(".config");
    Files.createSymbolicLink(config, Files.move(config, alice.home().resolve("dotfiles")));
    write(alice, "checkout/.skerry/cluster.yaml", "cluster: local");
    new LocalClusterFile(alice.home().resolve("checkout/.skerry"))
        .trust(new ProcessEnvironment(Map.of(), alice.home(), alice.home()));

    for (String folder :
        List.of(".", "--only .local .", "--only .config .", "dotfiles", "checkout")) {
      refused("sync " + folder + " @/home", "overlaps Skerry's own files");
    }
    run(alice, "sync --only documents . @/home");
    assertEquals(remote + "/home/documents/letter", run(alice, "find @/home -type f"));
  }

  @Test
  void getStaysOutOfTheUsersOwnFiles() throws IOException {
    write(bob, "tree/.config/skerry/config.yaml", "default: theirs");
    write(bob, "tree/.config/editor", "data");
    Files.createSymbolicLink(bob.home().resolve("tree/.local"), Path.of(".config"));
    run(bob, "put -r tree @");
    Path config = alice.home().resolve(".config/skerry/config.yaml");
    String before = Files.readString(config);

    refused("get -r -f @/tree/. .", "reserved for Skerry's own files");
    assertEquals(before, Files.readString(config));
    assertFalse(Files.isSymbolicLink(alice.home().resolve(".local")));
    assertEquals("data", Files.readString(alice.home().resolve(".config/editor")));
  }
}
