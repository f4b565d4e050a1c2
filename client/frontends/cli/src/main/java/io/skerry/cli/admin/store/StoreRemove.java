package io.skerry.cli.admin.store;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.DeleteConfirmation;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.StoreSummary;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Removes an external store.
@Command(
    name = "remove",
    header = "Remove a store that is no longer used.",
    description =
        "Refused while a namespace, the backup schedule or a backup uses the store, and until its"
            + " data has returned to the storage nodes and its objects are deleted.",
    footer = {"  skerry --as admin store remove cold"})
public final class StoreRemove extends AdminCommand {
  @Parameters(paramLabel = "NAME", description = "Name of the store.")
  private String name = "";

  @Option(
      names = "--force",
      description =
          "Do not wait for that, because the store is gone. Data that has no other copy is lost.")
  private boolean force;

  @Mixin private DeleteConfirmation confirmation = new DeleteConfirmation();

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    StoreSummary store = cluster.stores().get(name);
    if (force && store.soleCopyBytes() > 0 && store.namespaces().isEmpty()) {
      confirmation.require(
          terminal(),
          name,
          Quantity.formatBytes(store.soleCopyBytes()) + " of file data that only this store holds");
    }
    cluster.stores().remove(name, force);
    printLine("removed store " + name + (force ? "; any objects remain at " + store.url() : ""));
  }
}
