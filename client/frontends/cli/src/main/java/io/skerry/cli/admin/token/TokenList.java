package io.skerry.cli.admin.token;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.AccessTokenStatus;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists access tokens.
@Command(
    name = "list",
    header = "List the access tokens of a user.",
    footer = {"  skerry token list", "  skerry --as admin token list carol --json"})
public final class TokenList extends AdminCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "USER",
      description =
          "Token owner (default: the current user). Only administrators can specify another user.")
  private String user = "";

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<AccessTokenStatus> tokens = cluster.accessTokens(user);
    if (json) {
      terminal().json(tokens);
      return;
    }
    Table table = new Table("TOKEN", "USER", "CREATED", "EXPIRES", "SCOPE", "NOTE");
    for (AccessTokenStatus token : tokens) {
      table.row(
          token.id(), token.user(), token.created(), token.expires(), token.scope(), token.note());
    }
    table.print(terminal());
  }
}
