package io.skerry.cli.admin;

import io.skerry.cli.config.SitesText;
import io.skerry.cli.shell.Shell;
import io.skerry.client.NamespaceStatus;
import io.skerry.proto.types.SiteCopies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Moves contents that are bound to sites.
@Command(
    name = "sites",
    header = "Move contents that are bound to sites to other ones, or change their copies there.",
    description =
        "Clients go on working. No site loses a copy before all have theirs; until then the former"
            + " ones get new contents, too. Namespaces with the same sites move together, and all"
            + " must be named.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin namespace sites photos berlin=2,paris=1",
      "  skerry --as admin namespace sites photos,scans oslo=3 --min-copies 2"
    })
public final class NamespaceSites implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "NAME[,NAME]", description = "The namespaces.")
  private String names = "";

  @Parameters(index = "1", paramLabel = "SITE=N[,SITE=N]", description = "Copies at each site.")
  private String sites = "";

  @Option(
      names = "--min-copies",
      paramLabel = "N",
      description =
          "Copies that a write waits for (default: as before); if it changes,"
              + " writing to files that are open may fail.")
  private int minCopies;

  private final Shell shell;

  public NamespaceSites(Shell shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    SiteCopies bound = SitesText.parse(sites);
    return AsAdmin.run(
        shell,
        cluster -> {
          List<String> known = new ArrayList<>();
          for (String name : names.split(",", -1)) {
            known.add(NamespaceShow.find(cluster, name).name());
          }
          NamespaceStatus first = cluster.setSites(known, bound, minCopies);
          shell.terminal().line("contents move to " + first.sites() + "; how far: skerry health");
          shell.terminal().line("take a new backup: older ones know the former sites only");
        });
  }
}
