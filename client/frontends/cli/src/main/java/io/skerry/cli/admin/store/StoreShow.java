package io.skerry.cli.admin.store;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.StoreSummary;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows one external store.
@Command(
    name = "show",
    header = "Show a store's location and use, and whether each server can reach it.",
    footer = {"  skerry --as admin store show cold"})
public final class StoreShow extends AdminCommand {
  @Parameters(paramLabel = "NAME", description = "Name of the store.")
  private String name = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    StoreSummary store = cluster.stores().get(name);
    if (json) {
      terminal().json(store);
      return;
    }
    printLine("name: " + store.name());
    printLine("url: " + store.url());
    store.endpoint().ifPresent(it -> printLine("endpoint: " + it));
    store.region().ifPresent(it -> printLine("region: " + it));
    store.site().ifPresent(it -> printLine("site: " + it));
    printLine("state: " + store.state().label());
    printLine(
        "namespaces: "
            + (store.namespaces().isEmpty() ? "none" : String.join(", ", store.namespaces())));
    printLine("complete backups: " + store.backups());
    printLine("current file data: " + Quantity.formatBytes(store.storedBytes()));
    printLine("with no other copy: " + Quantity.formatBytes(store.soleCopyBytes()));
    printLine("waiting for upload: " + Quantity.formatBytes(store.backlogBytes()));
    printLine("servers:");
    for (StoreSummary.Server server : store.servers()) {
      printLine("  " + server.name() + ": " + server.problem().orElse(server.state().label()));
    }
    if (store.state() == StoreSummary.State.READ_ONLY) {
      printLine(
          "Another incarnation of this cluster owns the store. A restored cluster takes it over"
              + " with: skerry backup finalize-restore");
    }
  }
}
