package io.skerry.cli.admin.namespace;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows the settings and fault tolerance of a namespace.
@Command(
    name = "show",
    header = "Show the settings and fault tolerance of a namespace.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry namespace show demo", "  skerry namespace show --json demo"})
public final class NamespaceShow implements Callable<Integer> {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(paramLabel = "NAME", description = "Name of the namespace.")
  private String name = "";

  private final CommandContext context;

  public NamespaceShow(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(context, this::print);
  }

  private void print(ClusterAdmin cluster) throws IOException {
    NamespaceStatus found = find(cluster, name);
    Terminal terminal = context.terminal();
    if (json) {
      terminal.line(Json.text(NamespaceList.json(found)));
      return;
    }
    List<String> voters =
        cluster.describe().groups().stream()
            .filter(it -> it.group() == found.metadataGroup())
            .flatMap(it -> it.members().stream())
            .sorted()
            .toList();
    terminal.line("name:           " + found.name());
    terminal.line("owner:          " + found.owner() + ':' + found.group());
    terminal.line("mode:           " + NamespaceList.octal(found));
    terminal.line("roles:          " + NamespaceGrant.formatRoles(found));
    terminal.line("block, chunk:   " + found.blockBytes() + ", " + found.chunkBytes() + " bytes");
    terminal.line(
        "metadata group: "
            + found.metadataGroup()
            + ", current voters "
            + String.join(",", voters));
    if (found.erasureCodedBytes() != 0) {
      String remaining =
          ", up to " + Quantity.formatBytes(found.transcodeBytes()) + " left to transcode";
      terminal.line(
          "erasure-coded:  "
              + Quantity.formatBytes(found.erasureCodedBytes())
              + (found.transcodeBytes() == 0 ? "" : remaining));
    }
    int toleratedFailures = found.minReplicas() - 1;
    terminal.line(
        toleratedFailures < 1
            ? "survives:       no guarantee: writes are acknowledged with one replica"
            : "survives:       the loss of "
                + toleratedFailures
                + (toleratedFailures == 1 ? " node" : " nodes"));
    terminal.line("settings:");
    for (NamespaceSetting setting : NamespaceSetting.values()) {
      terminal.line("  " + setting.line(found));
    }
  }

  /// Looks up a namespace by name, with or without a leading slash.
  public static NamespaceStatus find(ClusterAdmin cluster, String name) throws IOException {
    String bareName = name.startsWith("/") ? name.substring(1) : name;
    return cluster.namespaces().stream()
        .filter(namespace -> namespace.name().equals(bareName))
        .findFirst()
        .orElseThrow(() -> CommandException.of("/" + bareName + ": no such namespace"));
  }
}
