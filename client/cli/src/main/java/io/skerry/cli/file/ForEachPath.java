package io.skerry.cli.file;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.FailureReason;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.parallel.OrderedPrefetcher;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Applies an action to each path argument. As in coreutils, a failure on one path or tree entry
/// prints an error and sets the exit code, and processing continues.
final class ForEachPath {
  /// Errors that affect only one entry, so that a traversal can continue.
  private static final Set<ErrorCode> OF_ONE_ENTRY =
      EnumSet.of(
          ErrorCode.NOT_FOUND,
          ErrorCode.STALE,
          ErrorCode.NOT_A_DIRECTORY,
          ErrorCode.IS_A_DIRECTORY,
          ErrorCode.SYMBOLIC_LINK_LOOP,
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.NOT_PERMITTED,
          ErrorCode.VERSION_CONFLICT,
          ErrorCode.CHECKSUM_MISMATCH,
          ErrorCode.CHUNK_NOT_FOUND,
          ErrorCode.KEY_DESTROYED);

  /// The action applied to each path.
  interface Action {
    void accept(FileSystem files, RemotePath path) throws IOException;
  }

  private final CommandContext shell;
  private volatile int exitCode = ExitCode.DONE;

  ForEachPath(CommandContext shell) {
    this.shell = shell;
  }

  /// Runs the action on each path and returns the exit code.
  static int run(CommandContext shell, List<String> typed, Action action) {
    return new ForEachPath(shell).run(typed, action);
  }

  /// Runs the action on each path and returns the exit code.
  ///
  /// @param others the command's other path arguments, which must be in the same cluster
  static int run(CommandContext shell, List<String> typed, List<String> others, Action action) {
    return new ForEachPath(shell).run(typed, others, action);
  }

  /// Variant for actions that traverse trees and report errors through [#runEntry].
  int run(List<String> typed, Action action) {
    return run(typed, List.of(), action);
  }

  private int run(List<String> typed, List<String> others, Action action) {
    List<RemotePath> all =
        Stream.concat(typed.stream(), others.stream()).map(RemotePath::parse).toList();
    try (Skerry skerry = new Connections(shell).open(all)) {
      for (RemotePath path : all.subList(0, typed.size())) {
        if (!one(skerry.files(), path, action)) {
          break;
        }
      }
    }
    return exitCode;
  }

  /// Processes one tree entry and reports its failure, if any. Thread-safe.
  ///
  /// @throws IOException if the error would also affect other entries
  void entry(OrderedPrefetcher.Use step) throws IOException {
    try {
      step.run();
    } catch (UncheckedIOException e) {
      failed(FailureReason.cause(e));
    } catch (IOException e) {
      failed(e);
    }
  }

  /// Wraps a prefetch so that its failure is reported in output order.
  OrderedPrefetcher.Fetch inTurn(OrderedPrefetcher.Fetch fetch) {
    return () -> {
      try {
        OrderedPrefetcher.Use use = fetch.run();
        return () -> entry(use);
      } catch (SkerryException e) {
        return () -> failed(e);
      }
    };
  }

  /// Reports an error that affects only one entry, and rethrows any other.
  void failed(IOException failure) throws IOException {
    if (!(failure instanceof SkerryException remote && OF_ONE_ENTRY.contains(remote.errorCode()))) {
      throw failure;
    }
    boolean _ = complain(failure);
  }

  /// Processes one path and returns whether to continue with the next.
  private boolean one(FileSystem files, RemotePath path, Action action) {
    try {
      action.accept(files, path);
      return !shell.terminal().broken();
    } catch (UncheckedIOException e) {
      return complain(FailureReason.cause(e));
    } catch (IOException | CommandException e) {
      return complain(e);
    }
  }

  private synchronized boolean complain(Exception failure) {
    exitCode = ExitCode.FAILED;
    shell.terminal().error(FailureReason.line(failure));
    return !(failure instanceof SkerryException remote)
        || remote.errorCode() != ErrorCode.UNAVAILABLE;
  }
}
