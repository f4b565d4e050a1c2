package io.skerry.cli.admin.token;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Revokes an access token.
@Command(
    name = "revoke",
    header = "Revoke an access token. Takes effect within a minute.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry token revoke 5d0f3c9a71b2e846",
      "  skerry --as admin token revoke 5d0f3c9a71b2e846 --user carol"
    })
public final class TokenRevoke implements Callable<Integer> {
  @Parameters(paramLabel = "TOKEN", description = "Token ID, as shown by skerry token list.")
  private String token = "";

  @Option(
      names = "--user",
      paramLabel = "USER",
      description =
          "Token owner (default: the current user). Only administrators can specify another user.")
  private String user = "";

  private final CommandContext context;

  public TokenRevoke(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context,
        cluster -> {
          cluster.revokeAccessToken(user, token);
          context.terminal().line("revoked " + token);
        });
  }
}
