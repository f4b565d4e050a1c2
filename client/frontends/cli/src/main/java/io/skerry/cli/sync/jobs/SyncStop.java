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
    description = "It no longer starts at login. The jobs continue after skerry sync start.",
    footer = "  skerry sync stop")
final class SyncStop extends Subcommand {
  @Override
  public Integer call() throws IOException {
    DaemonControl.Outcome result = JobSubcommand.daemon(context()).stop();
    result.autostart().ifPresent(it -> terminal().note("disabled " + it));
    terminal()
        .note(result.wasRunning() ? "stopped the sync daemon" : "the sync daemon is not running");
    return ExitCode.DONE;
  }
}
