package io.skerry.cli.admin.namespace;

import io.skerry.cli.admin.AsAdmin;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.proto.types.ErasureScheme;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Has fragments of former codings written anew.
@Command(
    name = "recode",
    header = "Bring fragments of former codings to the present one, or back into copies.",
    description = {
      "Workers write these contents anew, as copies, and cut them again if the namespace has a",
      "coding. Files stay as they are and in use. Each clone gets contents of its own, and backups",
      "keep the former fragments until they end: both take room. It waits while too few storage",
      "nodes have a tenth of their room free, and ends by itself; skerry health says what is left."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin namespace recode demo",
      "  skerry --as admin namespace recode demo --stop"
    })
public final class NamespaceRecode implements Callable<Integer> {
  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  @Option(names = "--stop", description = "Leave the rest as it is.")
  private boolean stop;

  @Parameters(paramLabel = "NAME", description = "Name of the namespace.")
  private String name = "";

  private final CommandContext shell;

  public NamespaceRecode(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(shell, this::transcode);
  }

  private void transcode(ClusterAdmin cluster) throws IOException {
    NamespaceStatus found = NamespaceShow.find(cluster, name);
    long bytes = stop ? cluster.stopTranscode(found.name()) : cluster.startTranscode(found.name());
    Object response =
        Json.object("name", found.name(), "recoding", !stop && bytes != 0, "bytesLeft", bytes);
    shell
        .terminal()
        .line(json ? Json.text(response) : "/" + found.name() + ": " + words(found, bytes));
  }

  private String words(NamespaceStatus namespace, long bytes) {
    String size = "up to " + Quantity.ofBytes(bytes);
    if (stop) {
      return bytes == 0 ? "was not being recoded" : "stopped; " + size + " stay as they are";
    }
    String target = namespace.coding().map(ErasureScheme::toString).orElse("copies");
    return bytes == 0
        ? "nothing lies in fragments"
        : "workers bring " + size + " to " + target + "; skerry health says what is left";
  }
}
