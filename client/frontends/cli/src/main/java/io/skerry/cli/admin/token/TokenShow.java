package io.skerry.cli.admin.token;

import io.skerry.cli.admin.credential.CredentialList;
import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.proto.types.CredentialKind;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows one access token, without its secret.
@Command(
    name = "show",
    header = "Show the scope and expiry of an access token.",
    footer = {
      "  skerry token show 5d0f3c9a71b2e846",
      "  skerry --as admin token show 5d0f3c9a71b2e846 --user carol --json"
    })
public final class TokenShow extends AdminCommand {
  @Parameters(paramLabel = "TOKEN", description = "Token ID, as shown by skerry token list.")
  private String id = "";

  @Option(
      names = "--user",
      paramLabel = "USER",
      description =
          "Token owner (default: the current user). Only administrators can specify another user.")
  private String user = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {

    // Do not echo the argument: the user may have passed the secret by mistake.
    CredentialStatus token =
        cluster.credentials().list(CredentialKind.TOKEN, user).stream()
            .filter(candidate -> candidate.id().equals(id))
            .findFirst()
            .orElseThrow(() ->
                CommandException.of(
                    "this user has no access token with that ID; see: skerry token list"));
    if (json) {
      terminal().json(token);
      return;
    }
    new Table("token:", token.id())
        .row("user:", token.user())
        .row("created:", token.created())
        .row("expires:", CredentialList.expiry(token))
        .row("scope:", token.scope())
        .row("note:", token.note())
        .print(terminal());
  }
}
