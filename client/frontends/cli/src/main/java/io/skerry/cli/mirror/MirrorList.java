package io.skerry.cli.mirror;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.MirrorIdentity;
import io.skerry.client.admin.MirrorLink;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists links or mirror identities.
@Command(
    name = "list",
    header = "List this cluster's links.",
    footer = {"  skerry mirror list", "  skerry mirror list --identities"})
final class MirrorList extends Subcommand {

  private record LinkedIdentity(MirrorIdentity identity, Optional<String> link) {}

  @Option(
      names = "--identities",
      description = "List the mirror identities and unused tokens instead.")
  private boolean identities;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() throws IOException {

    return AdminRunner.run(
        context(),
        cluster -> {
          List<MirrorLink> links = cluster.mirrors().list();
          List<MirrorIdentity> all = cluster.mirrors().identities();
          if (identities) {
            printIdentities(all, links);
            return;
          }
          printLinks(links);
          if (all.stream().anyMatch(it -> linkOf(it, links).isEmpty())) {
            terminal()
                .note("some tokens or identities are unused; see: skerry mirror list --identities");
          }
        });
  }

  private static Optional<String> linkOf(MirrorIdentity identity, List<MirrorLink> links) {
    return links.stream()
        .filter(link -> link.principal().equals(identity.principal()))
        .map(MirrorLink::name)
        .findFirst();
  }

  private void printLinks(List<MirrorLink> links) {
    if (json) {
      terminal().json(links);
      return;
    }
    Table table =
        new Table("NAME", "NAMESPACE", "ROLE", "OTHER SIDE", "STATE", "LAG", "RECOVERY POINT");
    for (MirrorLink link : links) {
      table.row(
          link.name(),
          link.namespace(),
          LinkText.role(link),
          LinkText.peer(link),
          link.state(),
          LinkText.duration(link.status().report().lag()),
          LinkText.recoveryPoint(link));
    }
    table.print(terminal());
  }

  private void printIdentities(List<MirrorIdentity> all, List<MirrorLink> links) {
    if (json) {
      terminal().json(all.stream().map(it -> new LinkedIdentity(it, linkOf(it, links))).toList());
      return;
    }
    Table table = new Table("PRINCIPAL", "LINK", "TOKEN EXPIRES");
    for (MirrorIdentity identity : all) {
      table.row(
          identity.principal(),
          linkOf(identity, links).orElse("-"),
          identity.tokenExpires().map(LinkText::time).orElse("-"));
    }
    table.print(terminal());
  }
}
