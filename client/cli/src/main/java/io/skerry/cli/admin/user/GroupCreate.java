package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Json;
import io.skerry.client.admin.UserGroup;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates a user group.
@Command(
    name = "create",
    header = "Create a user group.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin group create staff",
      "  skerry --as admin group create video --gid 44"
    })
public final class GroupCreate implements Callable<Integer> {
  @Option(names = "--gid", paramLabel = "N", description = "Group ID (default: the next free one).")
  private int gid;

  @Parameters(paramLabel = "NAME", description = "Name of the group.")
  private String name = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  private final CommandContext context;

  public GroupCreate(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context,
        cluster -> {
          UserGroup group = cluster.createGroup(name, gid);
          String message = "created group " + group.name() + ", gid " + group.gid();
          context.terminal().line(json ? Json.text(GroupList.json(group)) : message);
        });
  }
}
