package io.skerry.cli.mirror;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.sync.FolderOptions;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.ChangePreview;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorReport;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows the last reports of links.
@Command(
    name = "status",
    header = "Show lag, backlog, recovery point, conflicts and divergent paths.",
    description =
        "Shows what the service last reported to this cluster, and works while the other"
            + " one is down.",
    footer = {"  skerry mirror status", "  skerry mirror status data --json"})
final class MirrorStatus extends Subcommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(arity = "0..1", paramLabel = "LINK", description = "Name of the link (default: all).")
  private Optional<String> name = Optional.empty();

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context(),
        cluster -> {
          List<MirrorLink> all = cluster.mirrors().list();
          List<MirrorLink> links = name.map(it -> LinkSubcommand.named(it, all)).orElse(all);
          if (json) {
            terminal().json(links);
          } else if (links.isEmpty()) {
            printLine("no links; see: skerry mirror create --help");
          } else {
            links.forEach(this::print);
            if (name.isEmpty()) {
              printUnlinked(cluster, all);
            }
          }
        });
  }

  private void printUnlinked(ClusterAdmin cluster, List<MirrorLink> links) throws IOException {
    Set<String> partners = new HashSet<>(Set.of(cluster.describe().cluster()));
    for (MirrorLink link : links) {
      if (link.role() == MirrorConfig.Role.PRIMARY && partners.add(link.peer().clusterId())) {
        ChangePreview.unlinked(cluster, link).ifPresent(this::printLine);
      }
    }
  }

  private void print(MirrorLink link) {
    MirrorReport report = link.status().report();
    printLine(link.name() + ": " + link.state());
    field(
        "this side",
        "/%s, %s, epoch %d".formatted(link.namespace(), LinkText.role(link), link.epoch()));
    field("other side", LinkText.peer(link));
    field("schedule", LinkText.schedule(link.settings()));
    field(
        "last report",
        link.status().sinceReport().map(age -> LinkText.duration(age) + " ago").orElse("never"));
    field("service", link.status().service());
    field("lag", LinkText.duration(report.lag()));
    field(
        "backlog", report.backlogFiles() + " files, " + Quantity.formatSize(report.backlogBytes()));
    if (link.role() != MirrorConfig.Role.PEER) {
      field(
          "recovery point",
          LinkText.recoveryPoint(link)
              + link.recoveryPoint().map(point -> ", snapshot " + point.snapshot()).orElse(""));
    }
    field(
        "conflicts",
        report.conflicts()
            + (report.conflicts() == 0
                ? ""
                : "; see: " + ShellCommand.of("skerry mirror conflicts /%s", link.namespace())));
    field("divergent", String.valueOf(report.divergent()));
    report.divergentPaths().forEach(path -> printLine("    " + path));
    link.request()
        .ifPresent(it ->
            field(
                "last request",
                FolderOptions.label(it.kind()) + ", " + FolderOptions.label(it.state())));
    printList("import notices", link.status().notices());
    printList("not mirrored", link.status().omissions());
    field("error", report.error());
    field("next step", nextStep(link));
  }

  private void printList(String label, List<String> lines) {
    field(label, lines.isEmpty() ? "" : String.valueOf(lines.size()));
    lines.forEach(line -> printLine("    " + line));
  }

  private static String nextStep(MirrorLink link) {
    if (link.role() == MirrorConfig.Role.PROMOTING) {
      return "finish the failover: " + ShellCommand.of("skerry mirror failover %s", link.name());
    }
    if (link.settings().paused()) {
      return ShellCommand.of("skerry mirror resume %s", link.name()).toString();
    }
    if (link.freezeReason().equals(Optional.of(MirrorConfig.FreezeReason.SUPERSEDED))) {
      return "here and at %s: %s"
          .formatted(
              link.peer().siteName(), ShellCommand.of("skerry mirror failback %s", link.name()));
    }
    boolean absent = link.status().silent() || link.status().sinceReport().isEmpty();
    return absent ? "check that skerry mirror run is running and can reach this cluster" : "";
  }

  private void field(String label, String value) {
    if (!value.isEmpty()) {
      printLine("  %-16s%s".formatted(label + ':', value));
    }
  }
}
