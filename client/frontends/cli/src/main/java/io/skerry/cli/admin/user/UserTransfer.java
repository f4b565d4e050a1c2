package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.Reassigned;
import io.skerry.json.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Gives a person's files to another user.
@Command(
    name = "transfer",
    header = "Give a person's files and access to another user.",
    description =
        "Transfers files, ACL entries, roles, shares, bucket names, trash and history in all"
            + " namespaces. This cannot be undone, because the two users' files are then no longer"
            + " distinct. If the command is interrupted, repeat it.",
    footer = {
      "  skerry --as admin user transfer carol dave",
      "  skerry --as admin user transfer 5001 dave"
    })
public final class UserTransfer extends AdminCommand {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(
      index = "0",
      paramLabel = "FROM",
      description = "Name of a present or deleted user, or a uid.")
  private String from = "";

  @Parameters(index = "1", paramLabel = "TO", description = "Name of the receiving user.")
  private String to = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    Reassigned result = cluster.transferFiles(from, to);
    String message = "transferred %d file(s) from %s to %s".formatted(result.files(), from, to);
    printLine(json ? Json.text(result) : message);
    terminal()
        .warn(
            result.skippedReplicas().stream()
                .map(it -> "/" + it + " is a mirror replica; repeat the command at its primary")
                .toList());
  }
}
