package io.skerry.cli.dev;

import io.skerry.cli.shell.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Runs typical commands and short benchmarks in-process to train the servers' ahead-of-time
/// caches.
final class AotTrainingRun {
  private static final int ROUNDS = 2;
  private static final int FILES = 40;
  private static final int SMALL_BYTES = 3_000;
  private static final int LARGE_BYTES = 8 << 20;
  private static final int LISTINGS = 10;

  private final WarmCommand.InProcessRunner runner;
  private final Path dir;
  private int exitCode = ExitCode.DONE;

  AotTrainingRun(WarmCommand.InProcessRunner runner, Path dir) {
    this.runner = runner;
    this.dir = dir;
  }

  /// Returns the exit code of the last failed command, or 0 if all succeeded.
  int run() throws IOException {
    Path tree = dir.resolve("tree");
    Files.createDirectories(tree);
    for (int i = 0; i < FILES; i++) {
      Files.write(tree.resolve("small-" + i), new byte[SMALL_BYTES]);
    }
    Files.write(tree.resolve("large"), new byte[LARGE_BYTES]);
    for (int round = 0; round < ROUNDS; round++) {
      String target = "/demo/practice-" + round;
      Path copy = dir.resolve("copy-" + round);
      command("put", "-r", tree.toString(), target);
      command("get", "-r", "--json", target, copy.toString());
      command("checksum", target + "/large");
      command("mv", target + "/large", target + "/larger");
    }
    for (int i = 0; i < LISTINGS; i++) {
      command("ls", "-l", "/demo/practice-0");
      command("ls", "/demo");
      command("stat", "/demo");
    }
    command("df");
    command("du", "-s", "/demo");
    command("health", "--as", "admin");
    for (int round = 0; round < ROUNDS; round++) {
      command("rm", "-r", "--skip-trash", "/demo/practice-" + round);
    }
    generateLoad();
    return exitCode;
  }

  /// Generates enough load for hot methods to reach the optimizing compiler, so that the JVM
  /// records their profiles.
  private void generateLoad() {
    command("bench meta --threads 8 --seconds 1 --warm-up 0 --list 300".split(" "));
    command("bench small --threads 8 --seconds 2 --warm-up 0".split(" "));
    command("bench io --threads 2 --size 64 --warm-up 0".split(" "));
  }

  private void command(String... args) {
    int code = runner.run(args);
    if (code != ExitCode.DONE) {
      exitCode = code;
    }
  }
}
