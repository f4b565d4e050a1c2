package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Json;
import io.skerry.client.admin.UserAccount;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Sets the supplementary groups of a user.
@Command(
    name = "groups",
    header = "Set the supplementary groups of a user.",
    description = {
      "The list replaces the previous one (see skerry user list).",
      "The change takes effect on all servers within a minute.",
      "The user keeps existing locks and files open for writing; skerry user revoke ends those."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin user groups carol staff,video",
      "  skerry --as admin user groups carol none"
    })
public final class UserGroups implements Callable<Integer> {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "GROUPS",
      description = "Comma-separated group names, or none.")
  private String groups = "";

  private final CommandContext context;

  public UserGroups(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    List<String> requested = groups.equals("none") ? List.of() : List.of(groups.split(",", -1));
    return AdminRunner.run(
        context,
        cluster -> {
          UserAccount user = cluster.setUserGroups(name, requested);
          String groupNames =
              user.groups().isEmpty()
                  ? "no supplementary groups"
                  : String.join(", ", user.groups());
          String message = user.name() + " is in " + groupNames;
          context.terminal().line(json ? Json.text(UserList.json(user)) : message);
        });
  }
}
