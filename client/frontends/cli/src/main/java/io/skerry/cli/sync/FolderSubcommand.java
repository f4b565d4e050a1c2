package io.skerry.cli.sync;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CancelOnSignal;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.sync.folder.FolderSync;
import io.skerry.syncdaemon.folder.FolderControl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// A command for a synchronized folder, which a running sync may have locked.
abstract class FolderSubcommand extends Subcommand {
  static final String DIRECTORY_HELP =
      "The folder or a path in it (default: the working directory).";

  /// Prints a result and returns the exit code.
  interface Task {
    int run(FolderControl folder) throws IOException;
  }

  /// Returns the last settings of the folder that contains `path`, which need not exist.
  final Optional<FolderSettings> enclosing(Path path) throws IOException {
    return FolderSync.enclosing(path, context().processEnvironment());
  }

  static CommandException notSynchronized(Path path) {
    return CommandException.of(path + ": not in a synchronized folder");
  }

  /// Returns the last settings of the folder that contains an existing path.
  final FolderSettings find(String operand) throws IOException {
    Path path = context().localPath(operand).toRealPath();
    return enclosing(path).orElseThrow(() -> notSynchronized(path));
  }

  /// Runs a task with the cluster that the options select.
  final int control(FolderSettings settings, Task task) throws IOException {
    return control(settings, RemotePath.parse(settings.path()), task);
  }

  /// Runs a task that a signal cancels.
  final int control(FolderSettings settings, RemotePath remote, Task task) throws IOException {
    Connections connections = new Connections(context());
    FolderControl folder =
        new FolderControl(
            settings,
            context().processEnvironment(),
            () -> connections.connect(connections.configForSync(remote, false)),
            new SyncPrinter(
                terminal(), settings.folder(), new SyncPrinter.Format(false, true, false, false)));
    try (CancelOnSignal signal = new CancelOnSignal()) {
      signal.onSignal(folder::cancel);
      return task.run(folder);
    }
  }
}
