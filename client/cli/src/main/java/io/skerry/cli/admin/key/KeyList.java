package io.skerry.cli.admin.key;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.KeyStatus;
import io.skerry.client.admin.MasterKeyStatus;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the keys of namespaces.
@Command(
    name = "list",
    header = "List namespace key versions and rotation progress.",
    footer = {"  skerry --as admin key list", "  skerry --as admin key list --json"})
public final class KeyList extends AdminCommand {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<KeyStatus> keys = cluster.keys().list();
    MasterKeyStatus master = cluster.keys().master();
    if (json) {
      List<?> objects = keys.stream().map(KeyList::json).toList();
      terminal().json(Json.object("namespaces", objects, "master", json(master)));
      return;
    }
    Table table = new Table("NAMESPACE", "KEY VERSION", "STATE");
    keys.forEach(key -> table.row('/' + key.namespace(), key.version(), state(key)));
    table.print(terminal());
    String since = master.since().map(time -> ", since " + time).orElse("");
    printLine("master key: " + master.name() + ", version " + master.version() + since);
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
