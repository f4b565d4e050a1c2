package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Makes new metadata servers out of a backup.
@Command(
    name = "restore",
    header = "Make new metadata servers from a backup, when the old ones are lost.",
    description =
        "Stop whatever is left of the old metadata servers for good. Copy DIR/NAME and DIR/keys to"
            + " the machine of each new one, as after: skerry init. With the addresses of the old"
            + " ones, storage nodes and clients find them by themselves; with others, write these"
            + " into the configuration of the storage nodes and restart them.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry backup restore monday.skerry --master-key /safe/master.key --dir new \\",
      "         --metadata m1=10.0.0.1@a --metadata m2=10.0.0.2@a --metadata m3=10.0.1.1@b"
    })
public final class BackupRestore implements Callable<Integer> {
  private static final int SECONDS = 24 * 3_600;

  @Parameters(paramLabel = "FILE", description = "The backup.")
  private String file = "";

  @Option(
      names = "--master-key",
      paramLabel = "FILE",
      required = true,
      description =
          "The master key file that the cluster had then: the copy that was kept outside of it.")
  private String masterKey = "";

  @Mixin private final InitialServers servers = new InitialServers();

  private final CommandContext shell;

  public BackupRestore(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    Path backup = shell.local(file);
    if (!Files.isReadable(backup) || Files.isDirectory(backup)) {
      throw CommandException.of(backup + ": no such file, or it cannot be read");
    }
    Path key = servers.masterKey(shell);
    boolean copied = !Files.exists(key);
    servers.takeMasterKey(shell, shell.local(masterKey));
    String cluster = "";
    try {
      Map<String, Object> source =
          Json.object("backup", backup.toString(), "masterKey", key.toString());
      cluster = servers.write(shell, source, SECONDS);
    } finally {
      if (copied && cluster.isEmpty()) {
        Files.delete(key); // it may be the wrong one
      }
    }
    Terminal terminal = shell.terminal();
    terminal.line("restored cluster " + cluster + " in " + servers.dir(shell));
    servers.report(shell);
    terminal.line("users, rights and revocations are as they were then; join tokens and access");
    terminal.line("tokens are void");
    return ExitCode.DONE;
  }
}
