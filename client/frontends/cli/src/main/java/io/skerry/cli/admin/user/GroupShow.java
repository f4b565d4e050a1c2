package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.admin.UserGroup;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows one user group.
@Command(
    name = "show",
    header = "Show the gid and members of a user group.",
    footer = {"  skerry group show staff", "  skerry group show staff --json"})
public final class GroupShow extends AdminCommand {

  private record Result(UserGroup group, List<String> members) {}

  @Parameters(paramLabel = "NAME", description = "Name of the group.")
  private String name = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {

    UserGroup group =
        cluster
            .findGroup(name)
            .orElseThrow(
                () -> CommandException.of(name + ": no such group; see: skerry group list"));
    List<String> members =
        cluster.users().stream()
            .filter(user -> user.isMemberOf(name))
            .map(UserAccount::name)
            .sorted()
            .toList();
    if (json) {
      terminal().json(new Result(group, members));
      return;
    }
    new Table("name:", group.name())
        .row("gid:", Integer.toUnsignedLong(group.gid()))
        .row("members:", members.isEmpty() ? "none" : String.join(", ", members))
        .print(terminal());
  }
}
