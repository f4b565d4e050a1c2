package io.skerry.cli.admin.token;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Revokes an access token.
@Command(
    name = "revoke",
    header = "Revoke an access token. Takes effect within a minute.",
    footer = {
      "  skerry token revoke 5d0f3c9a71b2e846",
      "  skerry --as admin token revoke 5d0f3c9a71b2e846 --user carol"
    })
public final class TokenRevoke extends AdminCommand {
  @Parameters(paramLabel = "TOKEN", description = "Token ID, as shown by skerry token list.")
  private String token = "";

  @Option(
      names = "--user",
      paramLabel = "USER",
      description =
          "Token owner (default: the current user). Only administrators can specify another user.")
  private String user = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    cluster.revokeAccessToken(user, token);
    printLine("revoked " + token);
  }
}
