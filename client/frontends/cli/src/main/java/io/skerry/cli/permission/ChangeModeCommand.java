package io.skerry.cli.permission;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.transfer.tree.TreeChange;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Changes permission bits.
@Command(
    name = "chmod",
    header = "Change permission bits.",
    footer = {
      "  skerry chmod 640 /demo/report.pdf",
      "  skerry chmod u+x,go-w /demo/run.sh",
      "  skerry chmod -R a+rX /demo/photos",
      "  skerry chmod -- -w /demo/report.pdf"
    })
public final class ChangeModeCommand extends PathCommand {
  @Option(
      names = {"-R", "--recursive"},
      description = "Change directories and their contents recursively.")
  private boolean recursive;

  @Parameters(
      index = "0",
      paramLabel = "MODE",
      description = "Octal mode, or a symbolic mode such as u+x,go-w.")
  private String mode = "";

  @Parameters(
      index = "1..*",
      paramLabel = "PATH",
      arity = "1..*",
      description = "Files or directories to change.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    ModeChange change = ModeChange.parse(mode);
    return forEachPath(paths, (files, path) -> change(files, path, change));
  }

  private void change(FileSystem files, RemotePath path, ModeChange change) throws IOException {
    FileStatus start = Operands.referent(files, path);
    TreeChange.Change setMode =
        (entry, status) -> {
          if (!status.isSymbolicLink()) {
            files.setMode(entry, change.apply(status.mode(), status.isDirectory()));
          }
        };
    new TreeChange(files, setMode, this::reportEntry).run(start, recursive);
  }
}
