package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists user groups.
@Command(
    name = "list",
    header = "List user groups.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry group list", "  skerry group list --json"})
public final class GroupList implements Callable<Integer> {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  private final CommandContext context;

  public GroupList(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(context, this::print);
  }

  private void print(ClusterAdmin cluster) throws IOException {
    Table table = new Table("GROUP", "GID");
    List<Object> array = new ArrayList<>();
    for (UserGroup group : cluster.groups()) {
      table.row(group.name(), group.gid());
      array.add(json(group));
    }
    if (json) {
      context.terminal().line(Json.text(array));
    } else {
      table.print(context.terminal());
    }
  }

  static Map<String, Object> json(UserGroup group) {
    return Json.object("name", group.name(), "gid", group.gid());
  }
}
