package io.skerry.cli.mount;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.ExitCode;
import io.skerry.fuse.linux.MountPoint;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Takes a mount away.
@Command(
    name = "unmount",
    aliases = "umount",
    header = "Take away what `skerry mount` has mounted.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry unmount ~/demo",
      "  skerry unmount -l ~/demo     even while files are open",
      "  skerry unmount -f ~/demo     even if it hangs",
      "  skerry umount ~/demo         the same command"
    })
public final class UnmountCommand implements Callable<Integer> {
  @Option(
      names = {"-l", "--lazy"},
      description = "Take it away now; files that are open go on until they are closed.")
  private boolean lazily;

  @Option(
      names = {"-f", "--force"},
      description =
          "Take it away though its process does not answer. Programs that use it get errors, and"
              + " what they have not closed or synced may be lost.")
  private boolean force;

  @Parameters(paramLabel = "DIR", arity = "1..*", description = "Folders.")
  private List<String> dirs = List.of();

  private final CommandContext shell;

  public UnmountCommand(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() {
    int exitCode = ExitCode.DONE;
    for (String dir : dirs) {
      try {
        MountPoint point = new MountPoint(MountArguments.dir(shell, dir));
        if (force) {
          point.abort();
        }
        point.unmount(lazily || force);
      } catch (IOException e) {
        shell.terminal().error(String.valueOf(e.getMessage()));
        exitCode = ExitCode.FAILED;
      }
    }
    return exitCode;
  }
}
