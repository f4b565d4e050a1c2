package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserAccount;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows one user.
@Command(
    name = "show",
    header = "Show the uid and groups of a user.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry user show alice", "  skerry user show alice --json"})
public final class UserShow implements Callable<Integer> {
  @Parameters(paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  private final CommandContext context;

  public UserShow(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(context, this::print);
  }

  private void print(ClusterAdmin cluster) throws IOException {

    UserAccount user =
        cluster.users().stream()
            .filter(candidate -> candidate.name().equals(name))
            .findFirst()
            .orElseThrow(() -> CommandException.of(name + ": no such user; see: skerry user list"));
    if (json) {
      context.terminal().line(Json.text(UserList.json(user)));
      return;
    }
    new Table("name:", user.name())
        .row("uid:", user.uid())
        .row("group:", user.group() + ", gid " + user.gid())
        .row("other groups:", user.groups().isEmpty() ? "none" : String.join(", ", user.groups()))
        .row(
            "revoked:",
            user.revokedAt().map(time -> "certificates issued before " + time).orElse("never"))
        .row("may impersonate:", UserList.formatImpersonation(user, "none"))
        .print(context.terminal());
  }
}
