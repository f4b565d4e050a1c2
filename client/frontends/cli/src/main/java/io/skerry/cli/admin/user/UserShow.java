package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserAccount;
import java.io.IOException;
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
    new Table("name:", user.name())
        .row("uid:", Integer.toUnsignedLong(user.uid()))
        .row("group:", user.group() + ", gid " + Integer.toUnsignedLong(user.gid()))
        .row("other groups:", user.groups().isEmpty() ? "none" : String.join(", ", user.groups()))
        .row(
            "revoked:",
            user.revokedAt().map(time -> "certificates issued before " + time).orElse("never"))
        .row("may impersonate:", UserList.formatImpersonation(user, "none"))
        .print(terminal());
  }
}
