package io.skerry.cli.admin.key;

import io.skerry.cli.admin.namespace.NamespaceShow;
import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.KeyStatus;
import io.skerry.client.admin.MasterKeyStatus;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Rotates a namespace key or the master key.
@Command(
    name = "rotate",
    header = "Rotate a namespace key or the master key.",
    description = {
      "Rotation runs online and does not touch file data. New files use the new key immediately."
          + " The servers rewrap existing file keys in the background and then delete the retired"
          + " key.",
      "Before rotating the master key, add the new key to every metadata server (skerry key add)."
    },
    footer = {
      "  skerry --as admin key rotate /demo",
      "  skerry --as admin key list",
      "  skerry --as admin key rotate --master"
    })
public final class KeyRotate extends Subcommand {
  @Parameters(
      paramLabel = "NAMESPACE",
      arity = "0..1",
      description = "Namespace whose key to rotate.")
  private String namespace = "";

  @Option(names = "--master", description = "Activate the most recently added master key.")
  private boolean master;

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    if (master == !namespace.isEmpty()) {
      throw CommandException.usage("specify either a namespace or --master");
    }
    return master ? AdminRunner.run(context(), this::rotateMaster) : rotateNamespace();
  }

  private void rotateMaster(ClusterAdmin cluster) throws IOException {
    int before = cluster.keys().master().version();
    MasterKeyStatus rotated = cluster.keys().rotateMaster();
    if (rotated.version() == before) {
      throw CommandException.of(
          "the newest master key, %s, is already active; add a new one with: skerry key add FILE"
              .formatted(rotated.name()));
    }
    if (json) {
      terminal().json(KeyList.json(rotated));
      return;
    }
    printLine("master key " + rotated.name() + " is now active");
    printLine("next, run on every metadata server: skerry --as admin key drop FILE");
  }

  private int rotateNamespace() throws IOException {
    return AdminRunner.run(
        context(),
        cluster -> {
          KeyStatus key = cluster.keys().rotate(NamespaceShow.find(cluster, namespace).name());
          printLine(json ? Json.text(KeyList.json(key)) : KeyList.summary(key));
        });
  }
}
