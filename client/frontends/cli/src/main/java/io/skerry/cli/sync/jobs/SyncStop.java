package io.skerry.cli.sync.jobs;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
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
    new DaemonControl(context(), JobStore.of(context())).stop();
    return ExitCode.DONE;
  }
}
