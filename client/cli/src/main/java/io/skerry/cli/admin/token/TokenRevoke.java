package io.skerry.cli.admin.token;

import io.skerry.cli.admin.AsAdmin;
import io.skerry.cli.shell.CommandContext;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Takes an access token back.
@Command(
    name = "revoke",
    header = "Take an access token back: within a minute nothing accepts it any more.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry token revoke 5d0f3c9a71b2e846",
      "  skerry --as admin token revoke 5d0f3c9a71b2e846 --user carol"
    })
public final class TokenRevoke implements Callable<Integer> {
  @Parameters(paramLabel = "TOKEN", description = "Its id, as: skerry token list shows it.")
  private String token = "";

  @Option(
      names = "--user",
      paramLabel = "USER",
      description = "Whose it is (default: one's own); others are for administrators.")
  private String user = "";

  private final CommandContext shell;

  public TokenRevoke(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(
        shell,
        cluster -> {
          cluster.revokeAccessToken(user, token);
          shell.terminal().line("revoked " + token);
        });
  }
}
