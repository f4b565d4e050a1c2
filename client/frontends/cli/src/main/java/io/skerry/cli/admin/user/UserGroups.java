package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.AccountChange;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserAccount;
import io.skerry.json.Json;
import java.io.IOException;
import java.util.List;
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
    footer = {
      "  skerry --as admin user groups carol staff,video",
      "  skerry --as admin user groups carol none"
    })
public final class UserGroups extends AdminCommand {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "GROUPS",
      description = "Comma-separated group names, or none.")
  private String groups = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<String> requested = groups.equals("none") ? List.of() : List.of(groups.split(",", -1));
    List<String> warnings =
        cluster
            .credentials()
            .mirrorWarnings(AccountChange.Kind.SET_GROUPS.of(name).withGroups(requested));
    UserAccount user = cluster.setUserGroups(name, requested);
    String groupNames =
        user.groups().isEmpty() ? "no supplementary groups" : String.join(", ", user.groups());
    String message = user.name() + " is in " + groupNames;
    printLine(json ? Json.text(user) : message);
    terminal().warn(warnings);
    user.provider()
        .filter(it -> !requested.containsAll(it.mappedGroups()))
        .map(it -> "the identity provider's mapping grants " + String.join(", ", it.mappedGroups()))
        .ifPresent(terminal()::note);
  }
}
