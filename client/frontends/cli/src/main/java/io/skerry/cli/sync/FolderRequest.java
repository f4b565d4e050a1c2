package io.skerry.cli.sync;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Table;
import io.skerry.cli.shell.Terminal;
import io.skerry.sync.Conflict;
import io.skerry.sync.folder.FolderSync;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/// A command for an open folder, which runs in this process or in the one that holds the folder.
///
/// @param path the conflict to resolve, relative to the folder; otherwise empty
record FolderRequest(Action action, String path, boolean json) {
  enum Action {
    CONFLICTS,
    KEEP_LOCAL,
    KEEP_REMOTE,
    KEEP_BOTH,

    CONFIRM,
    RESTORE
  }

  static FolderRequest read(DataInputStream in) throws IOException {
    return new FolderRequest(Action.valueOf(in.readUTF()), in.readUTF(), in.readBoolean());
  }

  void write(DataOutputStream out) throws IOException {
    out.writeUTF(action.name());
    out.writeUTF(path);
    out.writeBoolean(json);
  }

  boolean needsCluster() {
    return action == Action.CONFIRM || action == Action.RESTORE;
  }

  /// Prints the result and returns the exit code.
  int execute(FolderSync folder, Terminal terminal) throws IOException {
    SyncPrinter printer =
        new SyncPrinter(
            terminal,
            folder.settings().folder(),
            new SyncPrinter.Format(json, false, false, false));
    return switch (action) {
      case CONFLICTS -> list(folder.conflicts(), terminal);
      case KEEP_LOCAL -> resolve(folder, Conflict.Choice.LOCAL, terminal);
      case KEEP_REMOTE -> resolve(folder, Conflict.Choice.REMOTE, terminal);
      case KEEP_BOTH -> resolve(folder, Conflict.Choice.BOTH, terminal);

      case CONFIRM -> printer.finish(folder.confirm());
      case RESTORE -> printer.finish(folder.restoreDeletions());
    };
  }

  private int list(List<Conflict> conflicts, Terminal terminal) {
    if (json) {
      terminal.json(conflicts.stream().map(SyncText::json).toList());
    } else if (conflicts.isEmpty()) {
      terminal.note("no conflicts");
    } else {
      Table table = new Table("PATH", "LOCAL VERSION", "REMOTE VERSION");
      for (Conflict conflict : conflicts) {
        String other = conflict.copy().orElse("(in the cluster)");
        boolean local = conflict.copy().isPresent() && conflict.copyIsLocal();
        table.row(
            conflict.path(), local ? other : conflict.path(), local ? conflict.path() : other);
      }
      table.print(terminal);
    }
    return ExitCode.DONE;
  }

  private int resolve(FolderSync folder, Conflict.Choice choice, Terminal terminal)
      throws IOException {
    try {
      folder.resolve(path, choice);
    } catch (IllegalArgumentException e) {
      throw CommandException.of(e.getMessage() + " (see: skerry sync conflicts)");
    }
    terminal.line("resolved " + path + "; the next pass propagates the result");
    return ExitCode.DONE;
  }
}
