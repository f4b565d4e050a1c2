package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Json;
import io.skerry.client.admin.UserAccount;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Revokes all credentials of a user.
@Command(
    name = "revoke",
    header = "Revoke all certificates and tokens of a user.",
    description = {
      "Takes effect within a minute. Files and permissions are unchanged, and the user can rejoin"
          + " with a new token."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin user revoke carol",
      "  skerry --as admin token create user carol"
    })
public final class UserRevoke implements Callable<Integer> {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  private final CommandContext context;

  public UserRevoke(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context,
        cluster -> {
          UserAccount user = cluster.revokeUser(name);
          String message =
              "revoked all credentials issued to "
                  + user.name()
                  + " up to "
                  + UserList.formatRevokedAt(user);
          context.terminal().line(json ? Json.text(UserList.json(user)) : message);
        });
  }
}
