package io.skerry.cli.admin;

import io.skerry.cli.shell.Shell;
import io.skerry.client.NamespaceStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Raises the replica count of namespaces.
@Command(
    name = "replicas",
    header = "Raise the replica count of a namespace.",
    description =
        "Existing data is copied in the background while clients keep working. Namespaces with the"
            + " same replica count share placement groups and must be raised together. The count"
            + " cannot be lowered.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin namespace replicas data 3",
      "  skerry --as admin namespace replicas photos,scans 2 --min-copies 1"
    })
public final class NamespaceReplicas implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "NAME[,NAME]", description = "The namespaces.")
  private String names = "";

  @Parameters(index = "1", paramLabel = "N", description = "The new replica count.")
  private int replicas;

  @Option(
      names = "--min-copies",
      paramLabel = "N",
      description = "Replicas that a write waits for (default: as before, but at least 2).")
  private int minReplicas;

  private final Shell shell;

  public NamespaceReplicas(Shell shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(
        shell,
        cluster -> {
          List<String> known = new ArrayList<>();
          for (String name : names.split(",", -1)) {
            known.add(NamespaceShow.find(cluster, name).name());
          }
          NamespaceStatus first = cluster.raiseReplicas(known, replicas, minReplicas);
          shell
              .terminal()
              .line("replicas: " + first.copies() + "; a write waits for " + first.minCopies());
          shell.terminal().line("existing data is copied in the background; see: skerry health");
        });
  }
}
