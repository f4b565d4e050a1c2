package io.skerry.cli.bench;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The options that all benchmarks share.
final class BenchOptions {
  private static final int MAX_THREADS = 256;
  private static final int MAX_SECONDS = 3600;

  @Option(
      names = "--threads",
      paramLabel = "N",
      split = ",",
      description =
          "Thread counts to run in turn (default: 1,8,32 for small; 1,4 for io; otherwise 8).")
  private int[] threads = {};

  @Option(names = "--seconds", paramLabel = "S", description = "Seconds per phase (default: 5).")
  private int seconds = 5;

  @Option(
      names = "--path",
      paramLabel = "DIR",
      description = "Parent of the benchmark's temporary directory (default: /demo).")
  private String path = "/demo";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  /// Validates the options. Call before connecting.
  void validate() {
    for (int count : threads) {
      CommandException.requireInRange("--threads", count, 1, MAX_THREADS);
    }
    CommandException.requireInRange("--seconds", seconds, 1, MAX_SECONDS);
    if (path().isRoot()) {
      throw CommandException.usage("--path must be a namespace or a directory in one");
    }
  }

  /// Returns the command line as the user entered it.
  String commandLine() {
    return "skerry " + String.join(" ", command.commandLine().getParseResult().originalArgs());
  }

  /// Returns the requested thread counts, or `defaults` if there are none.
  int[] threadCounts(int... defaults) {
    return threads.length == 0 ? defaults : threads.clone();
  }

  int seconds() {
    return seconds;
  }

  RemotePath path() {
    return RemotePath.parse(path);
  }

  boolean json() {
    return json;
  }
}
