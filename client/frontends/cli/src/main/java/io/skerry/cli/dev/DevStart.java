package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.localcluster.ClusterStart;
import io.skerry.localcluster.GatewayProcess;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.LocalPlan;
import io.skerry.proto.types.ShellCommand;
import io.skerry.provision.ServerRole;
import io.skerry.provision.local.LocalLayout.Description;
import io.skerry.provision.local.LocalNode;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Starts the local cluster, creating it if necessary.
@Command(
    name = "start",
    header = "Start the local cluster, creating it if necessary.",
    description =
        "Without options, starts the existing cluster or standalone server. With options, converts"
            + " a standalone server to a multi-process cluster and replicates its data. Also"
            + " starts an S3 gateway, unless SKERRY_NO_S3 is set.",
    footer = {
      "  skerry dev start",
      "  skerry dev start --metadata 3 --storage 4 --sites 2",
      "  SKERRY_SERVER_OPTS=-XX:+TieredCompilation skerry dev start   best for sustained load"
    })
public final class DevStart extends Subcommand {
  private static final int METADATA = 3;
  private static final int STORAGE = 3;

  @Option(names = "--metadata", paramLabel = "N", description = "Metadata servers (default: 3).")
  private Optional<Integer> metadata = Optional.empty();

  @Option(names = "--storage", paramLabel = "N", description = "Storage nodes (default: 3).")
  private Optional<Integer> storage = Optional.empty();

  @Option(names = "--worker", paramLabel = "N", description = "Workers (default: 1).")
  private Optional<Integer> worker = Optional.empty();

  @Option(
      names = "--sites",
      paramLabel = "N",
      description = "Number of sites, named a, b, ... (default: 1).")
  private Optional<Integer> sites = Optional.empty();

  @Mixin private final DirectoryOption directory = new DirectoryOption();

  @Override
  public Integer call() throws IOException {
    LocalCluster cluster = DirectoryOption.clusterToStart(context(), directory.value());
    LocalPlan plan =
        new LocalPlan(
            metadata.orElse(METADATA), storage.orElse(STORAGE), worker.orElse(1), sites.orElse(1));
    Optional<Description> existing = cluster.layout().read();
    boolean sized = Stream.of(metadata, storage, worker, sites).anyMatch(Optional::isPresent);
    if (sized && existing.filter(Description::standalone).isPresent()) {
      new ClusterStart(cluster, new ShellLauncher(context())).grow(plan);
    } else {
      existing.ifPresent(this::requireMatchingOptions);
      new ClusterStart(cluster, new ShellLauncher(context())).run(plan);
    }
    boolean s3 =
        context().variable("SKERRY_NO_S3").isEmpty()
            && new GatewayProcess(cluster.layout()).start(new ShellLauncher(context()));
    printLine("");
    new StatusText(cluster).print(terminal());
    printLine("");
    if (directory.value().isPresent()) {
      printLine(
          "To use this cluster: " + ShellCommand.export("SKERRY_DIR", cluster.layout().dir()));
    }
    printLine("Try: %1$s ls -l /   %1$s health   %1$s dev stop".formatted(context().command()));
    if (s3) {
      printLine(
          "For S3 clients, get an AWS profile with: " + context().command() + " s3 key create");
    }
    return ExitCode.DONE;
  }

  private void requireMatchingOptions(Description existing) {
    check("--metadata", metadata, count(existing, ServerRole.METADATA));
    check("--storage", storage, count(existing, ServerRole.STORAGE));
    check("--worker", worker, count(existing, ServerRole.WORKER));
    long siteCount = existing.nodes().stream().map(LocalNode::site).distinct().count();
    check("--sites", sites, siteCount);
  }

  private static long count(Description description, ServerRole role) {
    return description.nodes().stream().filter(node -> node.role() == role).count();
  }

  private static void check(String option, Optional<Integer> requested, long existing) {
    if (requested.isPresent() && requested.get() != existing) {
      throw CommandException.of(
          String.format(
              "a cluster with %s %d already exists; start it without options, or delete it first"
                  + " with: skerry dev wipe",
              option, existing));
    }
  }
}
