package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.admin.UserGroup;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows one user group.
@Command(
    name = "show",
    header = "Show the gid and members of a user group.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry group show staff", "  skerry group show staff --json"})
public final class GroupShow implements Callable<Integer> {
  @Parameters(paramLabel = "NAME", description = "Name of the group.")
  private String name = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  private final CommandContext context;

  public GroupShow(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(context, this::print);
  }

  private void print(ClusterAdmin cluster) throws IOException {

    UserGroup group =
        cluster.groups().stream()
            .filter(candidate -> candidate.name().equals(name))
            .findFirst()
            .orElseThrow(
                () -> CommandException.of(name + ": no such group; see: skerry group list"));
    List<String> members =
        cluster.users().stream()
            .filter(user -> user.gid() == group.gid() || user.groups().contains(name))
            .map(UserAccount::name)
            .sorted()
            .toList();
    if (json) {
      Map<String, Object> object = GroupList.json(group);
      object.put("members", members);
      context.terminal().line(Json.text(object));
      return;
    }
    new Table("name:", group.name())
        .row("gid:", group.gid())
        .row("members:", members.isEmpty() ? "none" : String.join(", ", members))
        .print(context.terminal());
  }
}
