package io.skerry.cli.sync.jobs;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.syncdaemon.jobs.DaemonControl;
import java.io.IOException;
import picocli.CommandLine.Command;

/// Stops the daemon if it is running.
@Command(
    name = "stop",
    header = "Stop the sync daemon.",
    description = "Also disables its systemd user unit. The jobs continue after skerry sync start.",
    footer = "  skerry sync stop")
final class SyncStop extends Subcommand {
  @Override
  public Integer call() throws IOException {
    DaemonControl.Stopped result = JobSubcommand.daemon(context()).stop();
    if (result.disabledUnit()) {
      terminal().note("disabled the systemd user unit " + DaemonControl.UNIT);
    }
    terminal()
        .note(result.wasRunning() ? "stopped the sync daemon" : "the sync daemon is not running");
    return ExitCode.DONE;
  }
}
