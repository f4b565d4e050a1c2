package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserAccount;
import io.skerry.json.Json;
import java.io.IOException;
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
    UserAccount user = cluster.revokeUser(name);
    String message =
        "revoked all credentials issued to "
            + user.name()
            + " up to "
            + UserList.formatRevokedAt(user);
    printLine(json ? Json.text(user) : message);
    user.homeSite()
        .map(
            it ->
                "%s is from site %s; while that site is a primary, revoke the user there too"
                    .formatted(name, it))
        .ifPresent(terminal()::note);
    warnAtReplica(cluster, user, "revoke", terminal());
    if (user.provider().isPresent()) {
      terminal().note(name + " cannot sign in again until you run: skerry sso link " + name);
    }
  }

  /// After a switchover, this cluster's own users work at the other site.
  static void warnAtReplica(ClusterAdmin cluster, UserAccount user, String verb, Terminal terminal)
      throws IOException {
    cluster.mirrors().list().stream()
        .filter(link -> user.homeSite().isEmpty() && !link.role().isWritable())
        .map(link -> link.peer().siteName())
        .distinct()
        .map(
            it ->
                "warning: this cluster is a replica of site %s; %s the user there too"
                    .formatted(it, verb))
        .forEach(terminal::error);
  }
}
