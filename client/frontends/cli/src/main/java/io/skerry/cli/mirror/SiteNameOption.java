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

  /// Stores the name, or else points out that the cluster has none.
  void apply(ClusterAdmin cluster, Terminal terminal) throws SkerryException {
    if (name.isPresent()) {
      cluster.partners().nameSite(name.get());
      return;
    }
    PartnerSite site = cluster.partners().locateNamespaces().site();
    if (!site.isNamed()) {
      terminal.note("messages call this cluster " + site.name() + "; --site-name changes that");
    }
  }
}
