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

/// Creates a user.
@Command(
    name = "create",
    header = "Create a user, who can then join with a token.",
    footer = {
      "  skerry --as admin user create carol",
      "  skerry --as admin user create dave --uid 5001 --groups staff,video"
    })
public final class UserCreate extends AdminCommand {
  @Option(
      names = "--uid",
      paramLabel = "N",
      converter = PosixIdConverter.class,
      description = "User ID; the user gets the files that have it (default: an unused one).")
  private int uid;

  @Option(
      names = "--groups",
      paramLabel = "GROUP",
      split = ",",
      description = "Supplementary groups.")
  private List<String> groups = List.of();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<String> warnings =
        cluster
            .credentials()
            .mirrorWarnings(AccountChange.Kind.CREATE_USER.of(name).withGroups(groups));
    UserAccount user = cluster.createUser(name, uid, groups);
    String message = "created user " + user.name() + ", uid " + Integer.toUnsignedLong(user.uid());
    printLine(json ? Json.text(user) : message);
    terminal().warn(warnings);
  }
}
