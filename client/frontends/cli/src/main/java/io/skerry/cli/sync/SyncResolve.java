package io.skerry.cli.sync;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.sync.Conflict;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.syncdaemon.folder.FolderControl;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Settles a conflict.
@Command(
    name = "resolve",
    header = "Settle a conflict. Works offline.",
    description = {
      "",
      "`skerry sync conflicts` shows which file holds which version. The next pass propagates the"
          + " result. `skerry sync kept` locates a discarded version for up to 30 days."
    },
    footer = "  skerry sync resolve notes/plan.md --keep local")
public final class SyncResolve extends FolderSubcommand {
  @Option(
      names = "--keep",
      required = true,
      paramLabel = "local|remote|both",
      description = "The version to keep. With both, the copy gets an ordinary name.")
  private String keep = "";

  @Parameters(paramLabel = "PATH", description = "The local file or its conflict copy.")
  private String operand = "";

  @Override
  public Integer call() throws IOException {
    Conflict.Choice choice = FolderOptions.choice("--keep", keep, Conflict.Choice.values());
    Path path = context().normalizedPath(operand);
    FolderSettings settings = enclosing(path).orElseThrow(() -> notSynchronized(path));
    String relative =
        settings.folder().relativize(path).toString().replace(File.separatorChar, '/');
    if (relative.isEmpty()) {
      throw CommandException.usage(operand + ": name a file that skerry sync conflicts lists");
    }
    return control(settings, folder -> resolve(folder, relative, choice));
  }

  private int resolve(FolderControl folder, String path, Conflict.Choice choice)
      throws IOException {
    try {
      folder.resolve(path, choice);
    } catch (IllegalArgumentException e) {
      throw CommandException.of(e.getMessage() + " (see: skerry sync conflicts)");
    }
    terminal().line("resolved " + path + "; the next pass propagates the result");
    return ExitCode.DONE;
  }
}
