package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Makes a backup out of what is left of the metadata servers.
@Command(
    name = "salvage",
    header = "Write a backup from stopped metadata servers, when their majority is lost for good.",
    description =
        "One survivor will do, a learner too; of several, the one is taken that has most of each"
            + " group. Changes that have reached none of them are lost, even acknowledged ones."
            + " Their data is not changed, and needs as much room again beside FILE for a while.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry backup salvage last.skerry --master-key /safe/master.key \\",
      "         --from /var/lib/skerry/metadata/data"
    })
public final class BackupSalvage implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "The backup to write.")
  private String file = "";

  @Option(
      names = "--from",
      paramLabel = "DIR",
      required = true,
      description = "The data directory of a survivor, or a copy of it (cp -a); once for each.")
  private List<String> from = List.of();

  @Option(
      names = "--master-key",
      paramLabel = "FILE",
      required = true,
      description = "The cluster's master key file.")
  private String masterKey = "";

  private final CommandContext shell;

  public BackupSalvage(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    List<String> arguments = new ArrayList<>(List.of("salvage"));
    Stream.concat(Stream.of(file, masterKey), from.stream().distinct())
        .forEach(path -> arguments.add(shell.local(path).toString()));
    MetadataTool.run(shell, arguments);
    shell.terminal().line("wrote " + file + "; next: skerry backup restore");
    return ExitCode.DONE;
  }
}
