package io.skerry.cli.sync.jobs;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.syncdaemon.jobs.DaemonControl;
import java.io.IOException;
import java.util.List;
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
    start(context());
    return ExitCode.DONE;
  }

  /// Starts the daemon, and tells the user what happens after a reboot.
  static void start(CommandContext context) throws IOException {
    String stop = "to stop it, run: " + context.command() + " sync stop";
    List<String> notes =
        switch (JobSubcommand.daemon(context).start()) {
          case ALREADY_RUNNING -> List.of("the sync daemon is already running");
          case SYSTEMD ->
              List.of(
                  "started the sync daemon as the systemd user unit " + DaemonControl.UNIT,
                  "after a reboot it starts again when you log in; to start it at boot, run:"
                      + " loginctl enable-linger",
                  stop);
          case DETACHED ->
              List.of(
                  "started the sync daemon in the background",
                  "it will not come back after a reboot; then run: "
                      + context.command()
                      + " sync start",
                  stop);
        };
    notes.forEach(context.terminal()::note);
  }
}
