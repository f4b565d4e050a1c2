package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.AccountChange;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserAccount;
import io.skerry.json.Json;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Revokes all credentials of a user.
@Command(
    name = "revoke",
    header = "Revoke all certificates and tokens of a user.",
    description = {
      "Takes effect within a minute. Files and permissions are unchanged, and the user can rejoin"
          + " with a new token. An account from the identity provider stays blocked until"
          + " skerry sso link."
    },
    footer = {
      "  skerry --as admin user revoke carol",
      "  skerry --as admin token create user carol"
    })
public final class UserRevoke extends AdminCommand {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<String> warnings =
        cluster.credentials().mirrorWarnings(AccountChange.Kind.REVOKE_USER.of(name));
    UserAccount user = cluster.revokeUser(name);
    String message =
        "revoked all credentials issued to "
            + user.name()
            + " up to "
            + UserList.formatRevokedAt(user);
    printLine(json ? Json.text(user) : message);
    terminal().warn(warnings);
    user.homeSite()
        .filter(_ -> warnings.isEmpty())
        .map(it ->
            "%s is from site %s; while that site is a primary, revoke the user there too"
                .formatted(name, it))
        .ifPresent(terminal()::note);
    if (user.provider().isPresent()) {
      terminal()
          .note(
              name
                  + " cannot sign in again until you run: "
                  + ShellCommand.of("skerry sso link %s", name));
    }
  }
}
