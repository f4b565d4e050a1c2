package io.skerry.cli.share;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.shell.Table;
import io.skerry.client.ShareStatus;
import io.skerry.client.Skerry;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists shares.
@Command(
    name = "list",
    header = "List shared directories and files.",
    description =
        "Owners of a namespace see all its shares, and other users those that they can reach.",
    footer = {"  skerry share list", "  skerry share list /data/team"})
public final class ShareList extends Subcommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(
      arity = "0..1",
      paramLabel = "PATH",
      description = "List the shares at, above and below this path (default: all).")
  private String path = "/";

  @Override
  public Integer call() throws IOException {
    RemotePath selected = RemotePath.parse(path);
    try (Skerry skerry = new Connections(context()).open(List.of(selected))) {
      String resolved = Operands.resolve(skerry.files(), selected).path();
      List<ShareStatus> shares = skerry.files().shares().list(resolved);
      if (json) {
        terminal().json(shares);
      } else if (shares.isEmpty()) {
        terminal().note("no shares");
      } else {
        Table table = new Table("PATH", "GRANTEE", "ACCESS", "SHARED BY");
        for (ShareStatus share : shares) {
          table.row(
              share.path().orElse("/" + share.namespace() + " (in the trash)"),
              share.grantee(),
              access(share.role()),
              share.grantor());
        }
        table.print(terminal());
      }
      int links = skerry.files().shares().links(resolved).size();
      if (links > 0) {
        terminal()
            .note(
                "%s access to people without an account; see: %s"
                    .formatted(
                        links == 1 ? "1 link gives" : links + " links give",
                        ShellCommand.of("skerry share links %s", resolved)));
      }
      return ExitCode.DONE;
    }
  }

  static String access(NamespaceRole role) {
    return switch (role) {
      case NONE -> "none";
      case READER -> "read";
      case WRITER, OWNER -> "write";
    };
  }
}
