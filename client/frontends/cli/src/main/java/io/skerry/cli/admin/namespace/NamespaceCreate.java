package io.skerry.cli.admin.namespace;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.proto.types.SiteReplicas;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates a namespace.
@Command(
    name = "create",
    header = "Create a namespace.",
    description = {
      "The namespace is private to its owner until \"share add\" or \"namespace grant\" gives",
      "others access. It keeps deleted files and earlier versions for 30 days."
    },
    footer = {
      "  skerry --as admin namespace create photos --owner alice",
      "  skerry --as admin namespace create scratch --owner alice --replicas 2 --min-replicas 1",
      "  skerry --as admin namespace create films --owner alice --compression none",
      "  skerry --as admin namespace create lake --owner alice --dedicated-group",
      "  skerry --as admin namespace create patients --owner alice --sites berlin=2,paris=1",
      "  skerry --as admin namespace create builds --sites berlin=3,paris=1 --async-sites paris"
    })
public final class NamespaceCreate extends Subcommand {
  @Option(
      names = "--owner",
      paramLabel = "USER",
      description = "Owner (default: the current user).")
  private String owner = "";

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      description = "Owning user group (default: the owner's primary group).")
  private String group = "";

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description = "Octal mode of the root directory (default: 755).")
  private String mode = "0";

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Replicas of each chunk (default: 3, or 1 on a standalone server).")
  private Optional<String> replicas = Optional.empty();

  @Option(
      names = "--min-replicas",
      paramLabel = "N",
      description = "Replicas that must be durable before a write is acknowledged.")
  private Optional<String> minReplicas = Optional.empty();

  @Option(
      names = "--sites",
      paramLabel = "SITE=N,...",
      description = "Store this many replicas at each site and none elsewhere (default: anywhere).")
  private Optional<String> sites = Optional.empty();

  @Option(
      names = "--async-sites",
      paramLabel = "SITE,...",
      description = "Those of --sites that writes do not wait for (default: none).")
  private Optional<String> asyncSites = Optional.empty();

  @Option(
      names = "--inline-threshold",
      paramLabel = "SIZE",
      description =
          "Store files up to this size on the metadata servers: a size such as 4K, or disabled.")
  private Optional<String> inlineThreshold = Optional.empty();

  @Option(
      names = "--compression",
      paramLabel = "ALGORITHM",
      description = "Data compression: zstd (default) or none.")
  private Optional<String> compression = Optional.empty();

  @Option(
      names = "--dedicated-group",
      description =
          "Create a metadata group (Raft group) for this namespace only. Cannot be changed later.")
  private boolean dedicatedGroup;

  @Parameters(paramLabel = "NAME", description = "Name of the namespace.")
  private String name = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    if (!mode.matches("[0-7]{1,4}")) {
      throw CommandException.usage("invalid mode: \"" + mode + '"');
    }
    NamespaceUpdate settings = settings();
    NamespaceSpec base =
        NamespaceSpec.of(name.startsWith("/") ? name.substring(1) : name)
            .withOwner(owner)
            .withGroup(group)
            .withMode(Integer.parseInt(mode, 8))
            .withReplicas(settings.replicas().orElse(0), settings.minReplicas().orElse(0))
            .withSites(settings.sites().orElse(SiteReplicas.ANYWHERE))
            .withAsyncSites(settings.asyncSites().orElse(List.of()))
            .withDedicatedGroup(dedicatedGroup);
    NamespaceSpec sized = settings.inlineThreshold().map(base::withInline).orElse(base);
    NamespaceSpec spec = settings.compression().map(sized::withCompression).orElse(sized);
    return AdminRunner.run(
        context(),
        cluster -> {
          boolean single =
              replicas.isEmpty()
                  && spec.minReplicas() <= 1
                  && spec.sites().isUnconstrained()
                  && cluster.describe().isSingleNode();
          NamespaceStatus created =
              cluster.createNamespace(single ? spec.withReplicas(1, 1) : spec);
          String message =
              "created /"
                  + created.name()
                  + ", owner "
                  + created.owner()
                  + (single ? ", with one replica because the cluster has one storage node" : "");
          String text =
              json ? Json.text(NamespaceList.json(created)) : message + accessHint(created);
          text.lines().forEach(this::printLine);
        });
  }

  private static String accessHint(NamespaceStatus created) {
    return """

    It is private to its owner. To give others access to a directory or to all of it:
      skerry share add /%1$s/DIRECTORY user:NAME --write
      skerry namespace grant %1$s user:NAME writer\
    """
        .formatted(created.name());
  }

  private NamespaceUpdate settings() {
    NamespaceUpdate.Builder settings = NamespaceUpdate.builder();
    replicas.ifPresent(text -> NamespaceSetting.REPLICAS.parse(settings, text));
    minReplicas.ifPresent(text -> NamespaceSetting.MIN_REPLICAS.parse(settings, text));
    sites.ifPresent(text -> NamespaceSetting.SITES.parse(settings, text));
    asyncSites.ifPresent(text -> NamespaceSetting.ASYNC_SITES.parse(settings, text));
    inlineThreshold.ifPresent(text -> NamespaceSetting.INLINE_THRESHOLD.parse(settings, text));
    compression.ifPresent(text -> NamespaceSetting.COMPRESSION.parse(settings, text));
    return settings.build();
  }
}
