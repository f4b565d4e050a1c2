package io.skerry.cli.admin.key;

import io.skerry.cli.admin.AsAdmin;
import io.skerry.cli.admin.namespace.NamespaceShow;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.KeyStatus;
import io.skerry.client.admin.MasterKeyStatus;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Gives a namespace another key.
@Command(
    name = "rotate",
    header = "Give a namespace another key, or the cluster another master key.",
    description = {
      "Everybody works on meanwhile, and no file is read or written. New files are under the new",
      "key at once; the servers put the keys of all others under it by themselves, and then forget",
      "the former one. A new master key has to be in the file of every metadata server before:",
      "skerry key add."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin key rotate /demo",
      "  skerry --as admin key list",
      "  skerry --as admin key rotate --master"
    })
public final class KeyRotate implements Callable<Integer> {
  @Parameters(paramLabel = "NAMESPACE", arity = "0..1", description = "Whose key.")
  private String namespace = "";

  @Option(names = "--master", description = "The master key, to the newest that was added.")
  private boolean master;

  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  private final CommandContext shell;

  public KeyRotate(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    if (master == !namespace.isEmpty()) {
      throw CommandException.usage("name a namespace, or use --master");
    }
    return master ? AsAdmin.run(shell, this::rotateMaster) : rotateNamespace();
  }

  private void rotateMaster(ClusterAdmin cluster) throws IOException {
    int before = cluster.keys().master().version();
    MasterKeyStatus now = cluster.keys().rotateMaster();
    if (now.version() == before) {
      throw CommandException.of(
          "everything is under master key %s, the newest; add one: skerry key add FILE"
              .formatted(now.name()));
    }
    if (json) {
      shell.terminal().line(Json.text(KeyList.json(now)));
      return;
    }
    shell.terminal().line("everything is under master key " + now.name() + " now");
    shell.terminal().line("then, on every metadata server: skerry --as admin key drop FILE");
  }

  private int rotateNamespace() throws IOException {
    return AsAdmin.run(
        shell,
        cluster -> {
          KeyStatus key = cluster.keys().rotate(NamespaceShow.find(cluster, namespace).name());
          shell.terminal().line(json ? Json.text(KeyList.json(key)) : KeyList.words(key));
        });
  }
}
