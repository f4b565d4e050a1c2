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

/// Creates a user.
@Command(
    name = "create",
    header = "Create a user, who can then join with a token.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin user create carol",
      "  skerry --as admin user create dave --uid 5001 --groups staff,video"
    })
public final class UserCreate implements Callable<Integer> {
  @Option(names = "--uid", paramLabel = "N", description = "User ID (default: the next free one).")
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

  private final CommandContext context;

  public UserCreate(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context,
        cluster -> {
          UserAccount user = cluster.createUser(name, uid, groups);
          String message = "created user " + user.name() + ", uid " + user.uid();
          context.terminal().line(json ? Json.text(UserList.json(user)) : message);
        });
  }
}
