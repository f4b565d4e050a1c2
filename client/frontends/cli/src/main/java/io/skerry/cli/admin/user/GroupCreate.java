package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserGroup;
import io.skerry.json.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates a user group.
@Command(
    name = "create",
    header = "Create a user group.",
    footer = {
      "  skerry --as admin group create staff",
      "  skerry --as admin group create video --gid 44"
    })
public final class GroupCreate extends AdminCommand {
  @Option(
      names = "--gid",
      paramLabel = "N",
      converter = PosixIdConverter.class,
      description = "Group ID (default: the next free one).")
  private int gid;

  @Parameters(paramLabel = "NAME", description = "Name of the group.")
  private String name = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    UserGroup group = cluster.createGroup(name, gid);
    String message =
        "created group " + group.name() + ", gid " + Integer.toUnsignedLong(group.gid());
    printLine(json ? Json.text(group) : message);
  }
}
