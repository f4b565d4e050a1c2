package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserGroup;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists user groups.
@Command(
    name = "list",
    header = "List user groups.",
    footer = {"  skerry group list", "  skerry group list --json"})
public final class GroupList extends AdminCommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    Table table = new Table("GROUP", "GID", "FROM SITE");
    List<UserGroup> groups = cluster.groups();
    for (UserGroup group : groups) {
      table.row(group.name(), Integer.toUnsignedLong(group.gid()), group.homeSite().orElse(""));
    }
    if (json) {
      terminal().json(groups);
    } else {
      table.print(terminal());
    }
  }
}
