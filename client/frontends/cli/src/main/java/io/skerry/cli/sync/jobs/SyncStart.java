package io.skerry.cli.sync.jobs;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.shell.Terminal;
import io.skerry.proto.types.OperatingSystem;
import io.skerry.syncdaemon.jobs.DaemonControl;
import java.io.IOException;
import picocli.CommandLine.Command;

/// Starts the daemon unless it is running.
@Command(
    name = "start",
    header = "Start the sync daemon in the background.",
    description =
        "The daemon also starts at each login: as the systemd user unit skerry-sync, a launchd"
            + " agent or a Windows startup app. If that is unavailable, it outlives the terminal,"
            + " but not a reboot.",
    footer = "  skerry sync start")
final class SyncStart extends Subcommand {
  @Override
  public Integer call() throws IOException {
    start(context());
    return ExitCode.DONE;
  }

  /// Starts the daemon, and tells the user what happens after a reboot.
  static void start(CommandContext context) throws IOException {
    Terminal terminal = context.terminal();
    DaemonControl.Outcome outcome = JobSubcommand.daemon(context).start();
    if (outcome.wasRunning()) {
      terminal.note("the sync daemon is already running");
      return;
    }
    if (outcome.autostart().isPresent()) {
      boolean systemd = context.processEnvironment().system() == OperatingSystem.LINUX;
      terminal.note("started the sync daemon as " + outcome.autostart().get());
      terminal.note(
          "after a reboot it starts again when you log in"
              + (systemd ? "; to start it at boot, run: loginctl enable-linger" : ""));
    } else {
      terminal.note("started the sync daemon in the background");
      terminal.note(
          "it will not come back after a reboot; then run: " + context.command() + " sync start");
    }
    terminal.note("to stop it, run: " + context.command() + " sync stop");
  }
}
