package io.skerry.cli.dev;

import io.skerry.cli.shell.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;

/// Runs typical commands in-process, to train the ahead-of-time caches of the CLI and the servers.
final class AotTrainingRun {
  /// Each includes the previous one and has its own cache, because a JVM loads all classes in its
  /// cache at startup.
  enum Workload {
    LIST,
    TRANSFER,
    SYNC
  }

  private static final String REMOTE = "/demo/training";

  /// Inline files, files with one chunk, and files that are streamed.
  private static final int[] FILE_BYTES = {0, 3_000, 3_000, 40_000, 40_000, 600_000, 6 << 20};

  private static final int DIRECTORIES = 2;

  private final WarmCommand.InProcessRunner runner;
  private final Path dir;
  private final Random random = new Random(1);
  private int exitCode = ExitCode.DONE;

  AotTrainingRun(WarmCommand.InProcessRunner runner, Path dir) {
    this.runner = runner;
    this.dir = dir;
  }

  /// Returns the exit code of the last failed command, or 0 if all succeeded.
  int run(Workload workload) throws IOException {
    if (workload != Workload.LIST) {
      Path tree = createTree();
      command("mkdir", REMOTE);
      transfer(tree);
      if (workload == Workload.SYNC) {
        synchronize(tree);
      }
      command("rm", "-r", REMOTE);
    }
    command("ls", "-l", "/demo");
    return exitCode;
  }

  private Path createTree() throws IOException {
    Path tree = dir.resolve("tree");
    for (int i = 0; i < DIRECTORIES; i++) {
      Path parent = Files.createDirectories(tree.resolve("dir-" + i));
      for (int j = 0; j < FILE_BYTES.length; j++) {
        writeRandom(parent.resolve("file-" + j), FILE_BYTES[j]);
      }
    }
    Files.writeString(tree.resolve("text"), "compressible\n".repeat(10_000));
    writeRandom(tree.resolve("large"), 12 << 20);
    return tree;
  }

  private void writeRandom(Path file, int size) throws IOException {
    byte[] bytes = new byte[size];
    random.nextBytes(bytes);
    Files.write(file, bytes);
  }

  private void transfer(Path tree) {
    for (String name : new String[] {"large", "text"}) {
      command("put", tree.resolve(name).toString(), REMOTE + "/" + name);
      command("get", REMOTE + "/" + name, dir.resolve(name).toString());
    }
    command("put", "-r", tree.toString(), REMOTE + "/tree");
    command("get", "-r", REMOTE + "/tree", dir.resolve("copy").toString());
  }

  /// A first sync in each direction, and then one with edits, a rename and a deletion.
  private void synchronize(Path tree) throws IOException {
    syncBothFolders(tree);
    Files.writeString(tree.resolve("text"), "edited\n");
    Files.write(tree.resolve("large"), new byte[1], StandardOpenOption.APPEND);
    command("mv", REMOTE + "/synced/dir-0/file-1", REMOTE + "/synced/renamed");
    Files.delete(tree.resolve("dir-0/file-2"));
    syncBothFolders(tree);
  }

  private void syncBothFolders(Path tree) {
    command("sync", "--device", "a", tree.toString(), REMOTE + "/synced");
    command("sync", "--device", "b", dir.resolve("synced").toString(), REMOTE + "/synced");
  }

  private void command(String... args) {
    int code = runner.run(args);
    if (code != ExitCode.DONE) {
      exitCode = code;
    }
  }
}
