package io.skerry.cli.admin.token;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.AccessTokenStatus;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows one access token, without its secret.
@Command(
    name = "show",
    header = "Show the scope and expiry of an access token.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry token show 5d0f3c9a71b2e846",
      "  skerry --as admin token show 5d0f3c9a71b2e846 --user carol --json"
    })
public final class TokenShow implements Callable<Integer> {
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

  private final CommandContext context;

  public TokenShow(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(context, this::print);
  }

  private void print(ClusterAdmin cluster) throws IOException {

    // Do not echo the argument: the user may have passed the secret by mistake.
    AccessTokenStatus token =
        cluster.accessTokens(user).stream()
            .filter(candidate -> candidate.id().equals(id))
            .findFirst()
            .orElseThrow(
                () ->
                    CommandException.of(
                        "this user has no access token with that ID; see: skerry token list"));
    if (json) {
      context.terminal().line(Json.text(TokenList.json(token)));
      return;
    }
    new Table("token:", token.id())
        .row("user:", token.user())
        .row("created:", token.created())
        .row("expires:", token.expires())
        .row("scope:", token.scope())
        .row("note:", token.note())
        .print(context.terminal());
  }
}
