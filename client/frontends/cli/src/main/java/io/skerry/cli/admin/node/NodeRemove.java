package io.skerry.cli.admin.node;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.proto.types.Role;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Permanently removes a server from the cluster.
@Command(
    name = "remove",
    header = "Permanently remove a server from the cluster.",
    description =
        "Drain a storage node first. If it has failed permanently, use --lost, which is rejected if"
            + " the node has the last replica of any chunk. A metadata server can be removed only"
            + " if the others keep a quorum; it leaves all metadata groups and then stops. Server"
            + " names cannot be reused.",
    footer = {
      "  skerry --as admin node remove s4",
      "  skerry --as admin node remove s4 --lost",
      "  skerry --as admin node remove m1"
    })
public final class NodeRemove extends AdminCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  @Parameters(paramLabel = "NODE", description = "Name of the node.")
  private String name = "";

  @Option(
      names = "--lost",
      description = "Remove a node that is permanently down without draining it.")
  private boolean lost;

  private boolean isMetadataMember(ClusterAdmin cluster) throws IOException {
    return cluster.describe().nodes().stream()
        .anyMatch(node -> node.name().equals(name) && node.role() == Role.METADATA);
  }

  /// Waits until the metadata server has left all metadata groups, which normally takes seconds.
  private void awaitRemoval(ClusterAdmin cluster) throws IOException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (isMetadataMember(cluster)) {
      if (System.nanoTime() - deadline > 0) {
        throw CommandException.of(
            "removal of %s is still in progress after %d s; see: skerry explain %s"
                .formatted(name, TIMEOUT.toSeconds(), name));
      }
      try {
        Thread.sleep(POLL_INTERVAL.toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw CommandException.of(
            "interrupted; removal of " + name + " continues in the background");
      }
    }
  }

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    boolean metadata = isMetadataMember(cluster);
    cluster.removeNode(name, lost);
    if (metadata) {
      awaitRemoval(cluster);
    }
    printLine("removed " + name + "; stop its process if it is still running");
  }
}
