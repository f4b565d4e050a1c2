package io.skerry.cli.admin.user;

import io.skerry.cli.admin.AsAdmin;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Json;
import io.skerry.client.admin.UserAccount;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Says which groups a user is in.
@Command(
    name = "groups",
    header = "Say which groups a user is in beside his own.",
    description = {
      "GROUPS are names, separated by commas; or none.",
      "They replace those of before, which skerry user list shows, and count everywhere within a"
          + " minute.",
      "What he has open for writing, and his locks, stay his; skerry user revoke ends that."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin user groups carol staff,video",
      "  skerry --as admin user groups carol none"
    })
public final class UserGroups implements Callable<Integer> {
  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Parameters(index = "1", paramLabel = "GROUPS", description = "All further groups.")
  private String groups = "";

  private final CommandContext shell;

  public UserGroups(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    List<String> wanted = groups.equals("none") ? List.of() : List.of(groups.split(",", -1));
    return AsAdmin.run(
        shell,
        cluster -> {
          UserAccount user = cluster.setUserGroups(name, wanted);
          String now =
              user.groups().isEmpty() ? "no further group" : String.join(", ", user.groups());
          String words = user.name() + " is in " + now;
          shell.terminal().line(json ? Json.text(UserList.json(user)) : words);
        });
  }
}
