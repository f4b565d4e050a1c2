package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The way back in when nobody is left who could make a token.
@Command(
    name = "certify",
    header = "Make a certificate without the cluster, when those have ended that make tokens.",
    description =
        "For an administrator who has not renewed his in time, and for metadata servers that were"
            + " all switched off beyond the end of theirs. Everybody else joins again with a"
            + " token.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry certify admin admin /tmp/renewed --master-key /safe/master.key \\",
      "         --from /var/lib/skerry/metadata/data"
    })
public final class CertifyCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "ROLE", description = "admin or metadata.")
  private String role = "";

  @Parameters(index = "1", paramLabel = "NAME", description = "Of the user or the server.")
  private String name = "";

  @Parameters(index = "2", paramLabel = "FOLDER", description = "A new one, for the three files.")
  private String dir = "";

  @Option(
      names = "--from",
      paramLabel = "DIR",
      required = true,
      description = "The data directory of a stopped metadata server; it is not changed.")
  private String from = "";

  @Option(
      names = "--master-key",
      paramLabel = "FILE",
      required = true,
      description = "The cluster's master key file.")
  private String masterKey = "";

  private final CommandContext shell;

  public CertifyCommand(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    if (!List.of("admin", "metadata").contains(role)) {
      throw CommandException.usage(
          "certify: the role is admin or metadata; others join again with a token");
    }
    List<String> arguments = new ArrayList<>(List.of("certify", role, name));
    Stream.of(dir, masterKey, from).forEach(path -> arguments.add(shell.local(path).toString()));
    MetadataTool.run(shell, arguments);
    shell.terminal().line("wrote " + dir + "; its files take the place of those that have ended");
    return ExitCode.DONE;
  }
}
