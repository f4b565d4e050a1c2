package io.skerry.cli.admin.token;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.AccessTokenStatus;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists access tokens.
@Command(
    name = "list",
    header = "List the access tokens of a user.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry token list", "  skerry --as admin token list carol --json"})
public final class TokenList implements Callable<Integer> {
  @Parameters(
      arity = "0..1",
      paramLabel = "USER",
      description =
          "Token owner (default: the current user). Only administrators can specify another user.")
  private String user = "";

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  private final CommandContext context;

  public TokenList(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(context, this::print);
  }

  private void print(ClusterAdmin cluster) throws IOException {
    List<AccessTokenStatus> tokens = cluster.accessTokens(user);
    if (json) {
      context.terminal().line(Json.text(tokens.stream().map(TokenList::json).toList()));
      return;
    }
    Table table = new Table("TOKEN", "USER", "CREATED", "EXPIRES", "SCOPE", "NOTE");
    for (AccessTokenStatus token : tokens) {
      table.row(
          token.id(), token.user(), token.created(), token.expires(), token.scope(), token.note());
    }
    table.print(context.terminal());
  }

  static Map<String, Object> json(AccessTokenStatus token) {
    return Json.object(
        "id", token.id(),
        "user", token.user(),
        "note", token.note(),
        "created", token.created().toString(),
        "expires", token.expires().toString(),
        "readOnly", token.scope().readOnly(),
        "namespace", token.scope().namespace());
  }
}
