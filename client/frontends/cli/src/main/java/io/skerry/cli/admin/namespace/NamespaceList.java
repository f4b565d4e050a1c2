package io.skerry.cli.admin.namespace;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.proto.settings.NamespaceSetting;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the namespaces.
@Command(
    name = "list",
    header = "List the namespaces.",
    footer = {"  skerry namespace list", "  skerry namespace list --json"})
public final class NamespaceList extends AdminCommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<NamespaceStatus> namespaces = cluster.namespaces();
    if (json) {
      terminal().json(namespaces);
      return;
    }
    Table table =
        new Table(
            "NAMESPACE",
            "OWNER",
            "USER GROUP",
            "MODE",
            "REPLICAS",
            "MIN REPLICAS",
            "METADATA GROUP");
    for (NamespaceStatus namespace : namespaces) {
      table.row(
          '/' + namespace.name(),
          namespace.owner(),
          namespace.group(),
          octal(namespace),
          namespace.get(NamespaceSetting.REPLICAS),
          namespace.get(NamespaceSetting.MIN_REPLICAS),
          namespace.metadataGroup());
    }
    table.print(terminal());
  }

  static String octal(NamespaceStatus namespace) {
    return String.format(Locale.ROOT, "%03o", namespace.mode());
  }
}
