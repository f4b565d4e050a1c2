package io.skerry.cli.mirror;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.MirrorLink;
import io.skerry.json.Json;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Revokes a mirror identity.
@Command(
    name = "revoke",
    header = "Revoke a link's identity in this cluster, or an unused token.",
    description =
        "The link and its files stay. To continue mirroring, pair it again with token and"
            + " create.",
    footer = {"  skerry mirror revoke data"})
final class MirrorRevoke extends Subcommand {

  private record Result(List<String> revoked) {}

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Parameters(
      paramLabel = "LINK|PRINCIPAL",
      description = "As shown by skerry mirror list --identities.")
  private String operand = "";

  @Override
  public Integer call() throws IOException {

    return AdminRunner.run(
        context(),
        cluster -> {
          List<String> principals =
              operand.contains("/")
                  ? List.of(operand)
                  : LinkSubcommand.named(operand, cluster.mirrors().list()).stream()
                      .map(MirrorLink::principal)
                      .toList();
          for (String principal : principals) {
            cluster.mirrors().revoke(principal);
          }
          printLine(
              json
                  ? Json.text(new Result(principals))
                  : "revoked " + String.join(", ", principals));
        });
  }
}
