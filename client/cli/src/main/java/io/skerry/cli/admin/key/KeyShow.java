package io.skerry.cli.admin.key;

import io.skerry.cli.admin.namespace.NamespaceShow;
import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.KeyStatus;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows the status of a namespace key. Never prints key material.
@Command(
    name = "show",
    header = "Show the version and rotation progress of a namespace key.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin key show /demo", "  skerry --as admin key show /demo --json"})
public final class KeyShow implements Callable<Integer> {
  @Parameters(paramLabel = "NAMESPACE", description = "Name of the namespace.")
  private String namespace = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  private final CommandContext context;

  public KeyShow(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(context, this::print);
  }

  private void print(ClusterAdmin cluster) throws IOException {

    String name = NamespaceShow.find(cluster, namespace).name();
    KeyStatus key =
        cluster.keys().list().stream()
            .filter(candidate -> candidate.namespace().equals(name))
            .findFirst()
            .orElseThrow(
                () -> CommandException.of("/" + name + " has no key yet; try again in a moment"));
    context.terminal().line(json ? Json.text(KeyList.json(key)) : KeyList.summary(key));
  }
}
