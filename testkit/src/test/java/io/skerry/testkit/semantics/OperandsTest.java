package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.Commands;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests how the file commands interpret operands. In command lines, `@` is the test's directory.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class OperandsTest {
  private final String root = "/demo/operands-" + UUID.randomUUID();
  private final Skerry alice;
  private final FileSystem files;
  private final CliRun cli;

  OperandsTest(LocalCluster cluster, @TempDir Path home) throws IOException {
    alice = cluster.connect("alice");
    files = alice.files();
    cli = CliRun.of(cluster, home, List.of("alice", "admin"));
    files.createDirectories(root + "/d/sub", 0755);
    files.createDirectory(root + "/e", 0755);
    for (String name : List.of("f", "d/f", "d/sub/g", "d/.hidden")) {
      Contents.write(files, root + '/' + name, (name + ' ').getBytes(StandardCharsets.UTF_8));
    }
    files.createSymbolicLink(root + "/to-sub", "d/sub");
    files.createSymbolicLink(root + "/to-f", "f");
    files.createSymbolicLink(root + "/to-none", "none");
  }

  @AfterEach
  void close() {
    alice.close();
  }

  private String run(int exitCode, String line) {
    CliRun.Result result =
        cli.run(List.of(line.replace("@", root).replace("''", "").split(" ", -1)));
    assertEquals(exitCode, result.exitCode(), line + ": " + result.err());
    assertFalse(result.err().contains("internal error"), result.err());
    return result.out().replace(root, "@").strip().replaceAll("\\s+", " ");
  }

  @Test
  void pathsResolveAsInTheKernel() {
    assertEquals("d/f f", run(1, "cat '' @/to-sub/../f @/f/ @/f/../f @/none/../f /demo/..@/./f"));
    assertEquals("symbolic link directory", run(0, "stat -c %F @/to-sub @/to-sub/"));
  }

  @Test
  void patternsExpandAsInTheShell() throws IOException {
    assertEquals(
        "@/d/f @/d/sub @/d/.hidden @/to-sub/g @/d @/e",
        run(0, "stat -c %n @/d/* @/d/.* @/*/g @/?/"));
    assertEquals("==> @/f <== f ==> @/to-f <== f", run(0, "tail @/*f"));
    assertEquals("@/d: f sub @/e:", run(0, "ls @/[de]"));
    run(1, "cat @/x*");
    run(0, "mkdir @/[f]");
    run(0, "rm -r @/[f]");
    assertTrue(files.exists(root + "/f"));
  }

  @Test
  void refusedAndSkippedCommandsChangeNothing() throws IOException {
    files.createLink(root + "/hard", root + "/f");
    String before = run(0, "find --json @");
    run(1, "rm -r @/to-sub/ @/d/sub/.. @/d/. @/f/ ''");
    run(1, "mv @/to-sub/ @/d/. @/f/ @/e");
    run(1, "mv @/to-f @/f");
    run(1, "mv @/hard @/f");
    run(1, "mv @/f @/new/");
    run(1, "mv @/to-* @/new");
    run(1, "mv '' @/f @/new");
    run(1, "mv -T @/d @/e/.");
    run(1, "mv --dry-run @/d @/to-sub");
    run(1, "ln -sf to-f @/f");
    run(1, "ln -f @/none @/f");
    run(1, "ln -f @/f @/d/../f");
    run(1, "touch @/new/");
    run(1, "mkdir -p @/to-none/ @/f/x");
    run(0, "ln -f @/f @/hard");
    run(0, "mv -n @/f @/d");
    run(0, "rm -f '' @/f/ @/none/../f");
    assertEquals("would remove @/d/f would remove @/d/sub", run(0, "rm -r --dry-run @/d/*"));
    assertEquals("would move @/f to @/e/f", run(1, "mv --dry-run @/f @/d/f @/e"));
    assertEquals(before, run(0, "find --json @"));
  }

  @Test
  void collidingTargetsKeepTheFirstFile() {
    run(1, "ln -f @/f @/d/f @/to-sub");
    run(1, "mv -t @/e @/f @/d/f @/d/sub/g");
    assertEquals("f f d/f d/sub/g", run(0, "cat @/d/sub/f @/e/f @/d/f @/e/g"));
  }

  @Test
  void linkToDirectoryIsReplacedOnlyWithNoDereference() {
    run(0, "ln -sf ../x/ @/to-sub");
    run(0, "ln -sfn e @/to-sub");
    run(0, "ln -sf /Not_A/namespace @/f");
    assertEquals("../x/ e", run(0, "readlink @/d/sub/x @/to-sub"));
  }

  @Test
  void creatingAndChangingCommandsFollowLinks() {
    run(0, "touch @/to-none");
    run(0, "mkdir -p -m 700 @/to-sub/../x/../y/z @/to-sub");
    run(0, "chmod -R go= @/to-sub");
    assertEquals("644 755 755 700 600", run(0, "stat -c %a @/none @/d/x @/d/y @/d/y/z @/d/sub/g"));
  }

  @Test
  void trashPatternsMatchDeletedFiles() {
    run(0, "--as admin namespace create --owner alice operands");
    run(0, "--as admin namespace set operands trash=1d");
    run(0, "mkdir -p /operands/d/a1 /operands/d/a2 /operands/d/b");
    run(0, "ln -s d /operands/link");
    run(0, "rm -r /operands/link/*");
    run(0, "trash restore /operands/link/a*");
    assertEquals("a1 a2", run(0, "ls /operands/d"));
  }

  @Test
  void backupWritesThroughLinksAndPipes() throws Exception {
    Path home = cli.home();
    Files.createSymbolicLink(home.resolve("link"), Files.createDirectories(home.resolve("a/b")));
    Path file = Files.createFile(home.resolve("a/file"));
    Files.createSymbolicLink(home.resolve("a/latest"), file);
    run(1, "--as admin backup create new/");
    release(run(0, "--as admin backup create -f link/../latest"));
    assertTrue(Files.size(file) > 0);

    Path pipe = home.resolve("pipe");
    Commands.run("mkfifo", pipe.toString());
    FutureTask<byte[]> reader = new FutureTask<>(() -> Files.readAllBytes(pipe));
    Thread.ofPlatform().daemon().start(reader);
    release(run(0, "--as admin backup create -f pipe"));
    assertFalse(Files.isRegularFile(pipe));
    assertTrue(reader.get(1, TimeUnit.MINUTES).length > 0);
  }

  private void release(String report) {
    run(0, "--as admin backup release " + report.split("[ :]", -1)[1]);
  }
}
