package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.ProviderAccount;
import io.skerry.client.admin.UserAccount;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows one user.
@Command(
    name = "show",
    header = "Show the uid and groups of a user.",
    footer = {"  skerry user show alice", "  skerry user show alice --json"})
public final class UserShow extends AdminCommand {
  @Parameters(paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {

    UserAccount user =
        cluster
            .findUser(name)
            .orElseThrow(() -> CommandException.of(name + ": no such user; see: skerry user list"));
    if (json) {
      terminal().json(user);
      return;
    }
    Table table =
        new Table("name:", user.name())
            .row("uid:", Integer.toUnsignedLong(user.uid()))
            .row("group:", user.group() + ", gid " + Integer.toUnsignedLong(user.gid()))
            .row(
                "other groups:",
                user.groups().isEmpty() ? "none" : String.join(", ", user.groups()))
            .row(
                "revoked:",
                user.revokedAt().map(time -> "certificates issued before " + time).orElse("never"))
            .row("may impersonate:", UserList.formatImpersonation(user, "none"));
    user.homeSite().ifPresent(site -> table.row("from site:", site));
    user.provider().ifPresent(account -> addProvider(table, account));
    table.print(terminal());
  }

  private static void addProvider(Table table, ProviderAccount account) {
    List<String> mapped = account.mappedGroups();
    table
        .row("provider:", account.issuer())
        .row("subject:", account.subject())
        .row("state:", UserList.formatLease(account))
        .row("renewed:", account.renewing() ? "automatically" : "only by signing in")
        .row("mapped role:", account.role().label())
        .row("mapped groups:", mapped.isEmpty() ? "none" : String.join(", ", mapped));
  }
}
