package io.skerry.cli.admin.store;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.StoreSummary;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the external stores.
@Command(
    name = "list",
    header = "List the stores, their state and how much data they hold.",
    footer = {"  skerry --as admin store list", "  skerry --as admin store list --json"})
public final class StoreList extends AdminCommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<StoreSummary> stores = cluster.stores().list();
    if (json) {
      terminal().json(stores);
      return;
    }
    if (stores.isEmpty()) {
      terminal().note("no stores; add one with: skerry store add NAME URL");
      return;
    }
    Table table = new Table("NAME", "STATE", "DATA", "BACKUPS", "NAMESPACES", "URL");
    for (StoreSummary store : stores) {
      table.row(
          store.name(),
          store.state().label(),
          Quantity.formatBytes(store.storedBytes()),
          store.backups(),
          store.namespaces().isEmpty() ? "-" : String.join(",", store.namespaces()),
          store.url());
    }
    table.print(terminal());
  }
}
