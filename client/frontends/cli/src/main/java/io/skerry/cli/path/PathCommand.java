package io.skerry.cli.path;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.FailureReason;
import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.parallel.OrderedPrefetcher;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.json.Json;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.tree.EntryErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/// A command that applies an action to each path argument. As in coreutils, a failure on one path
/// or tree entry prints an error and sets the exit code, and processing continues.
public abstract class PathCommand extends Subcommand {
  /// The action applied to each path.
  protected interface Action {
    void accept(FileSystem files, RemotePath path) throws IOException;
  }

  /// The part of a command that needs a connection.
  protected interface Body {
    void run(FileSystem files, List<RemotePath> operands) throws IOException;
  }

  private volatile int exitCode = ExitCode.DONE;
  private boolean arrayStarted;
  private boolean severalPaths;
  private boolean stopped;

  /// Runs the action on each path and returns the exit code.
  protected int forEachPath(List<String> paths, Action action) {
    return forEachMatch(
        paths, (files, path) -> action.accept(files, Operands.resolve(files, path)));
  }

  /// Like [#forEachPath], which expands patterns too, but leaves [Operands#resolve] to the action.
  protected int forEachMatch(List<String> paths, Action action) {
    severalPaths = paths.size() > 1;
    return connect(
        paths,
        List.of(),
        (files, operands) ->
            runAll(files, operands, (_, operand) -> runMatches(files, operand, action)));
  }

  /// Like [#forEachPath], for operands that name entries of the trash.
  protected int forEachDeleted(List<String> paths, List<String> others, Action action) {
    Action expand =
        (files, operand) -> {
          List<RemotePath> matches = TrashOperands.expand(files, operand);
          severalPaths = paths.size() > 1 || matches.size() > 1;
          runAll(files, matches, action);
        };
    return connect(paths, others, (files, operands) -> runAll(files, operands, expand));
  }

  /// Returns the exit code for the failures that have been reported so far.
  protected int exitCode() {
    return exitCode;
  }

  /// Returns whether there is more than one operand after expansion. Valid inside an action.
  protected boolean hasSeveralPaths() {
    return severalPaths;
  }

  /// Reports the operands that cannot name a file, runs the body on the rest and returns the exit
  /// code.
  ///
  /// @param others the command's other path arguments, which must be in the same cluster
  protected int connect(List<String> paths, List<String> others, Body body) {
    List<RemotePath> operands = new ArrayList<>();
    for (String path : paths) {
      try {
        operands.add(RemotePath.parse(path));
      } catch (CommandException e) {
        if (e.exitCode() == ExitCode.USAGE) {
          throw e;
        }
        boolean _ = report(e);
      }
    }
    List<RemotePath> all =
        Stream.concat(operands.stream(), others.stream().map(RemotePath::parse)).toList();
    if (!all.isEmpty()) {
      try (Skerry skerry = new Connections(context()).open(all)) {
        connected(skerry, operands);
        body.run(skerry.files(), operands);
      } catch (IOException e) {
        boolean _ = report(e);
      }
    }
    return exitCode;
  }

  /// Called before the body, for a command that needs more than the file API.
  protected void connected(Skerry skerry, List<RemotePath> operands) throws IOException {}

  /// Runs the action on each path as it is, and reports failures.
  protected void runAll(FileSystem files, List<RemotePath> paths, Action action) {
    for (RemotePath path : paths) {
      if (stopped || !runPath(files, path, action)) {
        stopped = true;
        return;
      }
    }
  }

  /// Stays one match behind the expansion, so that the first action knows whether others follow.
  private void runMatches(FileSystem files, RemotePath operand, Action action) throws IOException {
    List<RemotePath> pending = new ArrayList<>();
    Operands.glob(
        files,
        operand,
        match -> {
          severalPaths |= !pending.isEmpty();
          runAll(files, pending, action);
          pending.clear();
          pending.add(match);
          return !stopped;
        });
    runAll(files, pending, action);
  }

  /// Runs a command that streams a JSON array if `json` is set, and returns its exit code. The
  /// array is terminated even if the command throws.
  protected int withJsonArray(boolean json, IntSupplier command) {
    try {
      int result = command.getAsInt();
      if (json && !arrayStarted) {
        printLine("[]");
      }
      return result;
    } finally {
      if (arrayStarted) {
        printLine("]");
      }
    }
  }

  /// Prints the next element of the array; see [#withJsonArray].
  protected void printJson(Record element) {
    printJsonText(Json.text(element));
  }

  protected void printJsonText(String element) {
    terminal().out().print((arrayStarted ? ',' : '[') + terminal().sanitize(element));
    arrayStarted = true;
  }

  /// Returns whether standard output still works. A traversal stops if it does not.
  protected boolean canPrint() {
    return terminal().outputFailure().isEmpty();
  }

  /// Prints an error and sets the exit code.
  protected void reportEntry(IOException failure) {
    boolean _ = report(failure);
  }

  /// Processes one tree entry and reports its failure, if any. Thread-safe.
  ///
  /// @throws IOException if the error would also affect other entries
  protected void runEntry(OrderedPrefetcher.Continuation step) throws IOException {
    try {
      step.run();
    } catch (UncheckedIOException e) {
      reportOrRethrow(FailureReason.cause(e));
    } catch (IOException e) {
      reportOrRethrow(e);
    }
  }

  /// Wraps a prefetch so that its failure is reported in output order.
  protected OrderedPrefetcher.Fetch reportingInOrder(OrderedPrefetcher.Fetch fetch) {
    return () -> {
      try {
        OrderedPrefetcher.Continuation use = fetch.run();
        return () -> runEntry(use);
      } catch (SkerryException e) {
        return () -> reportOrRethrow(e);
      }
    };
  }

  /// Reports an error that affects only one entry, and rethrows any other.
  protected void reportOrRethrow(IOException failure) throws IOException {
    if (!EntryErrors.affectsOnlyOneEntry(failure)) {
      throw failure;
    }
    reportEntry(failure);
  }

  /// Processes one path and returns whether to continue with the next.
  private boolean runPath(FileSystem files, RemotePath path, Action action) {
    try {
      action.accept(files, path);
      return !terminal().hasOutputError();
    } catch (UncheckedIOException e) {
      return report(FailureReason.cause(e));
    } catch (IOException | CommandException e) {
      return report(e);
    }
  }

  private synchronized boolean report(Exception failure) {
    exitCode = ExitCode.FAILED;
    terminal().error(FailureReason.describe(failure));
    return !(failure instanceof SkerryException remote)
        || remote.errorCode() != ErrorCode.UNAVAILABLE;
  }
}
