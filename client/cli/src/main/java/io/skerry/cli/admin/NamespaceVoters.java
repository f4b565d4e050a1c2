package io.skerry.cli.admin;

import io.skerry.cli.shell.Shell;
import io.skerry.client.ClusterAdmin;
import io.skerry.client.ClusterDescription;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Says which metadata servers vote in the group of a namespace.
@Command(
    name = "voters",
    header = "Say which metadata servers vote for a namespace.",
    description = {
      "A change waits for a majority of them; all other servers follow as learners. It holds",
      "for all namespaces of its metadata group. With a majority at one site, changes made",
      "there wait for no long line. But while a majority is away the group stands still, and",
      "no drain or backup ends; if it is lost, all metadata must be restored from a backup."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin namespace voters lake m1 m4 m5",
      "  skerry --as admin namespace voters lake default"
    })
public final class NamespaceVoters implements Callable<Integer> {
  private static final List<String> DEFAULT = List.of("default");

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the namespace.")
  private String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "SERVER",
      description = "Three to nine; or default: those that vote in the cluster.")
  private List<String> voters = new ArrayList<>();

  private final Shell shell;

  public NamespaceVoters(Shell shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(shell, this::change);
  }

  private void change(ClusterAdmin cluster) throws IOException {
    String known = NamespaceShow.find(cluster, name).name();
    int group =
        cluster.setVoters(known, voters.equals(DEFAULT) ? List.of() : voters).metadataGroup();
    String sharing =
        cluster.namespaces().stream()
            .filter(it -> it.metadataGroup() == group)
            .map(it -> "/" + it.name())
            .collect(Collectors.joining(", "));
    shell
        .terminal()
        .line("the voters of " + sharing + " change; see: skerry namespace show " + known);
  }

  /// A group, and who votes in it now.
  static String words(ClusterDescription cluster, int group) {
    return cluster.groups().stream()
        .filter(it -> it.group() == group)
        .flatMap(it -> it.members().stream())
        .sorted()
        .collect(Collectors.joining(" ", group + ", voters ", ""));
  }
}
