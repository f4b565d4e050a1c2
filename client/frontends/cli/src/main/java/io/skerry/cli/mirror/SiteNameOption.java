package io.skerry.cli.mirror;

import io.skerry.cli.shell.Terminal;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.PartnerSite;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The option that names this cluster for its mirror partners.
final class SiteNameOption {
  @Option(
      names = "--site-name",
      paramLabel = "NAME",
      description = "Name this cluster in the messages of both sides, such as paris.")
  private Optional<String> name = Optional.empty();

  /// Stores the name, or else points out that the cluster has none. Returns the earlier name.
  String apply(ClusterAdmin cluster, Terminal terminal) throws SkerryException {
    PartnerSite site = cluster.partners().locateNamespaces().site();
    if (name.isEmpty() && !site.isNamed()) {
      terminal.note("messages call this cluster " + site.name() + "; --site-name changes that");
    } else if (name.filter(it -> !it.equals(site.name())).isPresent()) {
      cluster.partners().nameSite(name.get());
      if (site.isNamed()) {
        terminal.note("renaming this site from " + site.name() + " to " + name.get());
      }
    }
    return site.name();
  }

  /// Restores the result of [#apply] after a command has failed.
  void undo(ClusterAdmin cluster, String earlier) throws SkerryException {
    if (name.filter(it -> !it.equals(earlier)).isPresent()) {
      cluster.partners().nameSite(earlier);
    }
  }
}
