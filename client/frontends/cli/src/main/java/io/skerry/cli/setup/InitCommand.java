package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.NeedsLinux;
import io.skerry.cli.shell.Subcommand;
import io.skerry.provision.join.NewCluster;
import io.skerry.provision.join.RegisteredIdentity;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Bootstraps a cluster: creates its CA, its keys and a directory for each metadata server.
@NeedsLinux
@Command(
    name = "init",
    header = "Create a cluster: its CA, keys and metadata server directories.",
    description =
        "Afterward, copy DIR/NAME and DIR/keys to the same paths on each metadata server's machine"
            + " and run: skerry server metadata --config DIR/NAME/conf/metadata.yaml",
    footer = {
      "  skerry init --dir /etc/skerry --metadata m1=10.0.0.1@a --metadata m2=10.0.0.2@a \\",
      "              --metadata m3=10.0.1.1@b",
      "  skerry init --metadata m1=host1@a --metadata m2=host2@b --tie-breaker m3=host3@c",
      "  skerry init --dir new --metadata m1=host1:9400",
      "  skerry init --dir new --metadata m1=host1 --master-key vault.key"
    })
public final class InitCommand extends Subcommand {
  private static final int MAX_DATA_GROUPS = 256;

  @Mixin private final InitialServers servers = new InitialServers();

  @Option(names = "--name", paramLabel = "CLUSTER", description = "Cluster name (default: random).")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--data-groups",
      paramLabel = "N",
      description = "Number of metadata groups (Raft groups) that store namespaces (default: 1).")
  private int dataGroups = 1;

  @Option(
      names = "--master-key",
      paramLabel = "FILE",
      description =
          "Use an existing master key file, such as one from skerry key add --transit (default:"
              + " generate a key).")
  private Optional<String> masterKey = Optional.empty();

  @Override
  public Integer call() throws IOException {
    CommandException.requireInRange("--data-groups", dataGroups, 1, MAX_DATA_GROUPS);
    NewCluster cluster = servers.cluster(context());
    RegisteredIdentity admin =
        cluster.create(name, dataGroups, masterKey.map(context()::localPath));
    printLine("created cluster " + admin.cluster() + " in " + cluster.dir());
    printLine("master key file: " + cluster.masterKey() + "; keep a copy outside the cluster");
    InitialServers.printNextSteps(context().terminal(), cluster, admin);
    printLine("then add storage nodes: skerry --as admin token create storage s1 --site a");
    return ExitCode.DONE;
  }
}
