package io.skerry.cli.transfer;

import io.skerry.cli.shell.CommandException;
import java.util.List;
import picocli.CommandLine.Option;

/// The options that put, get and cp share.
final class TransferOptions {
  private static final int DEFAULT_PARALLEL = 16;
  private static final int MAX_PARALLEL = 64;

  @Option(
      names = {"-r", "-R", "--recursive"},
      description = "Copy directories recursively.")
  private boolean recursive;

  @Option(
      names = {"-f", "--force"},
      description = "Replace existing files.")
  private boolean force;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      description = "Number of files to copy concurrently (default: 16).")
  private int parallel = DEFAULT_PARALLEL;

  @Option(
      names = "--exclude",
      paramLabel = "NAME",
      description = "Skip files and directories with this name. Can be repeated.")
  private List<String> excluded = List.of();

  @Option(names = "--stats", description = "Also print the bytes transferred per storage node.")
  private boolean statistics;

  @Option(
      names = {"-q", "--quiet"},
      description = "Suppress the progress bar and summary.")
  private boolean quiet;

  @Option(
      names = {"-v", "--verbose"},
      description = "Print each file and link once it has been copied.")
  private boolean verbose;

  @Option(names = "--json", description = "Print the summary as a JSON object.")
  private boolean json;

  boolean recursive() {
    return recursive;
  }

  boolean force() {
    return force;
  }

  /// Returns whether a tree can be cloned in one operation, without filtering or printing its
  /// entries.
  boolean allowsTreeClone() {
    return excluded.isEmpty() && !verbose;
  }

  boolean excludes(String name) {
    return excluded.contains(name);
  }

  int parallel() {
    CommandException.requireInRange("--parallel", parallel, 1, MAX_PARALLEL);
    return parallel;
  }

  boolean statistics() {
    return statistics;
  }

  boolean quiet() {
    return quiet;
  }

  boolean verbose() {
    return verbose;
  }

  boolean json() {
    return json;
  }
}
