package io.skerry.cli.admin;

import io.skerry.cli.config.SitesText;
import io.skerry.cli.shell.Failure;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Shell;
import io.skerry.client.ClusterAdmin;
import io.skerry.client.NamespaceSpec;
import io.skerry.client.NamespaceStatus;
import io.skerry.proto.types.SiteCopies;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates a namespace.
@Command(
    name = "create",
    header = "Create a namespace.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin namespace create photos --owner alice",
      "  skerry --as admin namespace create scratch --owner alice --copies 2 --min-copies 1",
      "  skerry --as admin namespace create films --owner alice --compression none",
      "  skerry --as admin namespace create lake --owner alice --own-group",
      "  skerry --as admin namespace create patients --owner alice --sites berlin=2,paris=1"
    })
public final class NamespaceCreate implements Callable<Integer> {
  @Option(names = "--owner", paramLabel = "USER", description = "Owner (default: you).")
  private String owner = "";

  @Option(names = "--group", paramLabel = "GROUP", description = "Group (default: the owner's).")
  private String group = "";

  @Option(names = "--mode", paramLabel = "MODE", description = "Octal mode (default: 755).")
  private String mode = "0";

  @Option(
      names = "--copies",
      paramLabel = "N",
      description = "Replicas of every chunk (default: 3; on a standalone server 1).")
  private int copies;

  @Option(names = "--min-copies", paramLabel = "N", description = "Copies a write waits for.")
  private int minCopies;

  @Option(
      names = "--sites",
      paramLabel = "SITE=N,...",
      description = "Copies at each site, and none elsewhere (default: anywhere).")
  private Optional<String> sites = Optional.empty();

  @Option(
      names = "--inline",
      paramLabel = "SIZE",
      description = "Keep files up to this size with the metadata, like 4K; or none.")
  private String inline = "";

  @Option(
      names = "--compression",
      paramLabel = "HOW",
      description = "Compress contents: zstd (default), or none.")
  private String compression = "";

  @Option(names = "--own-group", description = "Make a metadata group for it alone, for ever.")
  private boolean ownGroup;

  @Parameters(paramLabel = "NAME", description = "Name of the namespace.")
  private String name = "";

  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  private final Shell shell;

  public NamespaceCreate(Shell shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    if (!mode.matches("[0-7]{1,4}")) {
      throw Failure.usage("invalid mode: \"" + mode + '"');
    }
    NamespaceSpec plain =
        NamespaceSpec.of(name.startsWith("/") ? name.substring(1) : name)
            .withOwner(owner)
            .withGroup(group)
            .withMode(Integer.parseInt(mode, 8))
            .withCopies(copies, minCopies)
            .withSites(sites())
            .withOwnGroup(ownGroup);
    NamespaceSpec sized =
        inline.isEmpty() ? plain : plain.withInline(NamespaceInline.bytes(inline));
    NamespaceSpec spec =
        compression.isEmpty()
            ? sized
            : sized.withCompression(NamespaceCompression.parse(compression));
    return AsAdmin.run(
        shell,
        cluster -> {
          boolean single = copies == 0 && minCopies <= 1 && sites.isEmpty() && singleNode(cluster);
          NamespaceStatus made = cluster.createNamespace(single ? spec.withCopies(1, 1) : spec);
          String words =
              "created /"
                  + made.name()
                  + ", owner "
                  + made.owner()
                  + (single ? ", with one replica because the cluster has one storage node" : "");
          shell.terminal().line(json ? Json.text(NamespaceList.json(made)) : words);
        });
  }

  private SiteCopies sites() {
    return sites.map(SitesText::parse).orElse(SiteCopies.ANYWHERE);
  }

  /// Whether the cluster has exactly one metadata server and one storage node, up or down.
  private static boolean singleNode(ClusterAdmin cluster) throws IOException {
    List<String> roles = cluster.describe().nodes().stream().map(node -> node.role()).toList();
    return Collections.frequency(roles, "metadata") == 1
        && Collections.frequency(roles, "storage") == 1;
  }
}
