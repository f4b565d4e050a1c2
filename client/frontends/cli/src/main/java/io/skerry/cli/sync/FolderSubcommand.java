package io.skerry.cli.sync;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CancelOnSignal;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.sync.SyncListener;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.sync.folder.FolderSync;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/// A command for a synchronized folder, which a running sync may have locked.
abstract class FolderSubcommand extends Subcommand {
  static final String DIRECTORY_HELP =
      "The folder or a path in it (default: the working directory).";

  /// Prints a result and returns the exit code.
  interface Task {
    int run(FolderSync folder) throws IOException;
  }

  /// Returns the last settings of the folder that contains `path`, which need not exist.
  final Optional<FolderSettings> enclosing(Path path) throws IOException {
    for (Path at = path; at != null; at = at.getParent()) {
      Optional<FolderSettings> settings =
          FolderSync.lastSettings(at, context().processEnvironment());
      if (settings.isPresent()) {
        return settings;
      }
    }
    return Optional.empty();
  }

  static CommandException notSynchronized(Path path) {
    return CommandException.of(path + ": not in a synchronized folder");
  }

  /// Returns the last settings of the folder that contains an existing path.
  final FolderSettings find(String operand) throws IOException {
    Path path = context().localPath(operand).toRealPath();
    return enclosing(path).orElseThrow(() -> notSynchronized(path));
  }

  /// Runs a request, in the process that holds the folder if there is one.
  final int execute(FolderSettings settings, FolderRequest request) throws IOException {
    OptionalInt exitCode = ControlChannel.send(settings.folder(), request, terminal());
    if (exitCode.isPresent()) {
      return exitCode.getAsInt();
    }
    if (request.needsCluster()) {
      return online(
          settings,
          RemotePath.parse(settings.path()),
          FolderSync.Flag.EXISTING,
          folder -> request.execute(folder, terminal()));
    }
    try (FolderSync folder =
        FolderSync.openOffline(settings, notices(settings), context().processEnvironment())) {
      return request.execute(folder, terminal());
    }
  }

  final int online(FolderSettings settings, RemotePath remote, FolderSync.Flag flag, Task task)
      throws IOException {
    Connections connections = new Connections(context());
    try (CancelOnSignal signal = new CancelOnSignal();
        Skerry client = connections.connect(connections.configForSync(remote, false));
        FolderSync folder =
            FolderSync.open(
                client,
                settings,
                Set.of(flag),
                notices(settings),
                context().processEnvironment())) {
      signal.onSignal(folder::cancel);
      return task.run(folder);
    }
  }

  private SyncListener notices(FolderSettings settings) {
    return new SyncPrinter(
        terminal(), settings.folder(), new SyncPrinter.Format(false, true, false, false));
  }
}
