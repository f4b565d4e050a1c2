package io.skerry.cli.admin.key;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.KeyStatus;
import io.skerry.client.admin.MasterKeyStatus;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the keys of namespaces.
@Command(
    name = "list",
    header = "List namespace key versions and rotation progress.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin key list", "  skerry --as admin key list --json"})
public final class KeyList implements Callable<Integer> {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  private final CommandContext context;

  public KeyList(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(context, this::print);
  }

  private void print(ClusterAdmin cluster) throws IOException {
    List<KeyStatus> keys = cluster.keys().list();
    MasterKeyStatus master = cluster.keys().master();
    if (json) {
      List<?> objects = keys.stream().map(KeyList::json).toList();
      context
          .terminal()
          .line(Json.text(Json.object("namespaces", objects, "master", json(master))));
      return;
    }
    Table table = new Table("NAMESPACE", "KEY VERSION", "STATE");
    keys.forEach(key -> table.row('/' + key.namespace(), key.version(), state(key)));
    table.print(context.terminal());
    String since = master.since().map(time -> ", since " + time).orElse("");
    context
        .terminal()
        .line("master key: " + master.name() + ", version " + master.version() + since);
  }

  static String summary(KeyStatus key) {
    return "/%s: key version %d, %s".formatted(key.namespace(), key.version(), state(key));
  }

  private static String state(KeyStatus key) {
    return key.erased()
        ? "erased"
        : key.retiredVersions() == 0
            ? "active"
            : "active, %d%% of file keys rewrapped".formatted(key.percent());
  }

  static Object json(MasterKeyStatus master) {
    return Json.object(
        "name", master.name(),
        "version", master.version(),
        "since", master.since().map(Object::toString).orElse(""),
        "servers",
            master.servers().stream()
                .map(
                    server ->
                        Json.object(
                            "name", server.name(),
                            "up", server.up(),
                            "keys", server.keys(),
                            "version", server.version()))
                .toList());
  }

  static Object json(KeyStatus key) {
    return Json.object(
        "namespace", key.namespace(),
        "version", key.version(),
        "retiredVersions", key.retiredVersions(),
        "percent", key.percent(),
        "erased", key.erased());
  }
}
