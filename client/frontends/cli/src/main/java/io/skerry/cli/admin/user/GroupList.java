package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    Table table = new Table("GROUP", "GID");
    List<Object> array = new ArrayList<>();
    for (UserGroup group : cluster.groups()) {
      table.row(group.name(), Integer.toUnsignedLong(group.gid()));
      array.add(json(group));
    }
    if (json) {
      terminal().json(array);
    } else {
      table.print(terminal());
    }
  }

  static Map<String, Object> json(UserGroup group) {
    return Json.object("name", group.name(), "gid", Integer.toUnsignedLong(group.gid()));
  }
}
