package io.skerry.cli.admin.key;

import io.skerry.cli.admin.namespace.NamespaceShow;
import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.KeyStatus;
import io.skerry.json.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows the status of a namespace key. Never prints key material.
@Command(
    name = "show",
    header = "Show the version and rotation progress of a namespace key.",
    footer = {"  skerry --as admin key show /demo", "  skerry --as admin key show /demo --json"})
public final class KeyShow extends AdminCommand {
  @Parameters(paramLabel = "NAMESPACE", description = "Name of the namespace.")
  private String namespace = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {

    String name = NamespaceShow.find(cluster, namespace).name();
    KeyStatus key =
        cluster.keys().list().stream()
            .filter(candidate -> candidate.namespace().equals(name))
            .findFirst()
            .orElseThrow(
                () -> CommandException.of("/" + name + " has no key yet; try again in a moment"));
    printLine(json ? Json.text(key) : KeyList.summary(key));
  }
}
