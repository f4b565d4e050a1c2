package io.skerry.cli.sync.jobs;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import java.io.IOException;
import picocli.CommandLine.Command;

/// Starts the daemon unless it is running.
@Command(
    name = "start",
    header = "Start the sync daemon in the background.",
    description =
        "Enables the systemd user unit skerry-sync if it is available. Otherwise starts a process"
            + " that outlives the terminal, but not a reboot.",
    footer = "  skerry sync start")
final class SyncStart extends Subcommand {
  @Override
  public Integer call() throws IOException {
    JobStore store = JobStore.of(context());
    if (store.isDaemonRunning()) {
      terminal().note("the sync daemon is already running");
    } else {
      new DaemonControl(context(), store).start();
    }
    return ExitCode.DONE;
  }
}
