package io.skerry.cli.csi;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.spi.Scopes;
import io.skerry.csi.DriverCredential;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.TokenScope;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates the credential of a CSI controller.
@Command(
    name = "authorize",
    header = "Print a credential for the CSI driver. Requires an administrator.",
    description =
        "The credential is a secret. It lets the driver and its pods act as root in PATH, until"
            + " skerry workload revoke ends it. A namespace that does not exist is created, without"
            + " a trash and file versions.",
    footer = {
      "  skerry --as admin csi authorize /kubernetes |",
      "    kubectl create secret generic fs-csi --from-file=credential=/dev/stdin",
      "  skerry --as admin csi authorize --read-only /team/models"
    })
final class CsiAuthorize extends Subcommand {
  private record Result(String credential) {}

  @Parameters(
      paramLabel = "PATH",
      description = "A namespace for new volumes, or the directory of a static volume.")
  private String path = "";

  @Option(names = "--read-only", description = "Allow only reads, for a static volume.")
  private boolean readOnly;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "The account of the driver and its mounts; created if missing (default: csi).")
  private String user = "csi";

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Replica count of a new namespace (default: as for namespace create).")
  private Optional<Integer> replicas = Optional.empty();

  @Option(
      names = "--replace",
      description = "Revoke that user's earlier credentials for PATH. Mounts are not affected.")
  private boolean replace;

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    RemotePath remote = RemotePath.parse(path);
    if (remote.isRoot()) {
      throw CommandException.usage("/: specify a namespace, for example /kubernetes");
    }
    return AdminRunner.run(
        context(),
        List.of(remote),
        skerry -> {
          String name = remote.path().substring(1);
          if (!name.contains("/") && !readOnly && !skerry.files().exists(remote.path())) {
            createNamespace(skerry.cluster(), name);
          }
          TokenScope scope = Scopes.of(skerry.files(), remote.path(), readOnly);
          if (replace) {
            DriverCredential.revokeAll(skerry.cluster(), user, scope);
          }
          String credential = DriverCredential.create(skerry.cluster(), user, scope).text();
          if (json) {
            terminal().json(new Result(credential));
          } else {
            printLine(credential);
          }
        });
  }

  private void createNamespace(ClusterAdmin cluster, String name) throws IOException {
    NamespaceSpec spec = NamespaceSpec.of(name).withoutHistory();
    cluster.createNamespace(
        replicas.map(it -> spec.with(NamespaceSetting.REPLICAS, it)).orElse(spec));
    terminal().note("created /" + name);
  }
}
