package io.skerry.cli.mount;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.NeedsLinux;
import io.skerry.cli.shell.Subcommand;
import io.skerry.fuse.linux.MountPoint;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Unmounts FUSE mounts.
@NeedsLinux("this system has no Skerry mounts")
@Command(
    name = "unmount",
    aliases = "umount",
    header = "Unmount a Skerry file system.",
    description =
        "For a mount with -o writeback, first commits the queued changes. If any were lost, lists"
            + " them, unmounts and exits with status 1.",
    footer = {
      "  skerry unmount ~/demo",
      "  skerry unmount -l ~/demo     even while files are open",
      "  skerry unmount -f ~/demo     even if it hangs",
      "  skerry umount ~/demo         alias of unmount"
    })
public final class UnmountCommand extends Subcommand {
  @Option(
      names = {"-l", "--lazy"},
      description = "Detach immediately. Open files remain usable until closed.")
  private boolean lazy;

  @Option(
      names = {"-f", "--force"},
      description =
          "Unmount even if the mount process is unresponsive. Applications get errors, and data"
              + " that was not closed or synced may be lost.")
  private boolean force;

  @Parameters(paramLabel = "DIR", arity = "1..*", description = "Mount points.")
  private List<String> dirs = List.of();

  @Override
  public Integer call() {
    int exitCode = ExitCode.DONE;
    for (String dir : dirs) {
      try {
        MountPoint point = new MountPoint(MountArguments.mountPoint(context(), dir));
        if (force) {
          point.abort();
        } else if (!lazy) {
          for (String failure : point.flush()) {
            terminal().error(failure);
            exitCode = ExitCode.FAILED;
          }
        }
        point.unmount(lazy || force);
      } catch (IOException e) {
        terminal().error(String.valueOf(e.getMessage()));
        exitCode = ExitCode.FAILED;
      }
    }
    return exitCode;
  }
}
