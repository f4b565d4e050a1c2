package io.skerry.cli.admin.workload;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Prints the current settings for a binding's workload.
@Command(
    name = "show",
    header = "Print the current settings for the workload of a binding.",
    footer = {"  skerry workload show 5d0f3c9a71b2e846"})
final class WorkloadShow extends AdminCommand {
  @Parameters(paramLabel = "ID", description = "ID from the list command.")
  private String id = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<CredentialStatus> visible =
        cluster.whoAmI().role().equals(Optional.of(Role.ADMIN))
            ? cluster.credentials().listAll(CredentialKind.WORKLOAD)
            : cluster.credentials().list(CredentialKind.WORKLOAD, "");
    CredentialStatus binding =
        visible.stream()
            .filter(it -> it.id().equals(id))
            .findFirst()
            .orElseThrow(
                () -> CommandException.of("no binding has this ID; see: skerry workload list"));
    WorkloadSettings.print(terminal(), cluster, binding, json);
  }
}
