package io.skerry.cli.mirror;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.ProviderAccount;
import io.skerry.client.admin.UserAccount;
import io.skerry.json.Json;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Adopts the accounts of a lost site.
@Command(
    name = "adopt",
    header = "Become the permanent home of a lost site's accounts.",
    description =
        "Its users and their devices, tokens and keys then work in all namespaces of"
            + " this cluster, not only in the mirrored ones. This cluster's own users get the"
            + " roles that everybody had there. This cannot be undone.",
    footer = {"  skerry mirror adopt paris"})
final class MirrorAdopt extends Subcommand {
  private record Result(List<String> users) {}

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Parameters(paramLabel = "SITE", description = "The accounts' origin, as in skerry user list.")
  private String site = "";

  @Override
  public Integer call() throws IOException {
    return AdminRunner.run(
        context(),
        cluster -> {
          List<String> users = cluster.mirroredAccess().adoptAccounts(site);
          for (UserAccount user : cluster.users()) {
            user.provider()
                .filter(it -> !it.renewing() && users.contains(user.name()))
                .flatMap(ProviderAccount::validUntil)
                .ifPresent(it ->
                    terminal()
                        .error(
                            "warning: "
                                + user.name()
                                + " must sign in at this site's console before "
                                + it));
          }
          printLine(
              json
                  ? Json.text(new Result(users))
                  : "adopted the users of site " + site + ": " + String.join(", ", users));
        });
  }
}
