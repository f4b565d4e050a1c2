package io.skerry.cli;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.GlobalOptions;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The top-level command.
@Command(
    name = "skerry",
    header = "A distributed file system with folder sync, S3, history and mirroring.",
    synopsisSubcommandLabel = "COMMAND",
    optionListHeading = "%nOptions:%n",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry quickstart              start a local server and run a demo",
      "  skerry join TOKEN              accept an invitation to a cluster",
      "  skerry put -r photos /demo     upload a directory",
      "  skerry ls -l /demo/photos",
      "  skerry COMMAND --help          show help for a command",
      "",
      "The guides are in docs/README.md, which the Debian package has in /usr/share/doc/skerry."
    })
final class SkerryCommand implements Callable<Integer> {
  @Mixin private final GlobalOptions globals;

  @Option(names = "--version", versionHelp = true, description = "Show the version.")
  private boolean version;

  SkerryCommand(GlobalOptions globals) {
    this.globals = globals;
  }

  @Override
  public Integer call() {
    throw CommandException.usage(
        version || globals.help() ? "nothing to do" : "missing command (see: skerry --help)");
  }
}
