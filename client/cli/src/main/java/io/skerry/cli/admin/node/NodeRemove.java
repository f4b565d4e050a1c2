package io.skerry.cli.admin.node;

import io.skerry.cli.admin.AsAdmin;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.proto.types.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Permanently removes a server from the cluster.
@Command(
    name = "remove",
    header = "Permanently remove a server from the cluster.",
    description =
        "Drain a storage node first. If it has failed permanently, use --lost, which is rejected if the node has the last replica of any chunk. A metadata server can be removed only if the others keep a quorum; it leaves all metadata groups and then stops. Server names cannot be reused.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin node remove s4",
      "  skerry --as admin node remove s4 --lost",
      "  skerry --as admin node remove m1"
    })
public final class NodeRemove implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(200);

  @Parameters(paramLabel = "NODE", description = "Name of the node.")
  private String name = "";

  @Option(names = "--lost", description = "Remove a node that is permanently down without draining it.")
  private boolean lost;

  private final CommandContext shell;

  public NodeRemove(CommandContext shell) {
    this.shell = shell;
  }

  private boolean leaves(ClusterAdmin cluster) throws IOException {
    return cluster.describe().nodes().stream()
        .anyMatch(node -> node.name().equals(name) && node.role().equals(Role.METADATA.word()));
  }

  /// Waits until the metadata server has left all metadata groups, which normally takes seconds.
  private void awaitGone(ClusterAdmin cluster) throws IOException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (leaves(cluster)) {
      if (System.nanoTime() - end > 0) {
        throw CommandException.of(
            "removal of %s is still in progress after %d s; see: skerry explain %s"
                .formatted(name, TIMEOUT.toSeconds(), name));
      }
      try {
        Thread.sleep(POLL.toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw CommandException.of("interrupted; removal of " + name + " continues in the background");
      }
    }
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(
        shell,
        cluster -> {
          boolean metadata = leaves(cluster);
          cluster.removeNode(name, lost);
          if (metadata) {
            awaitGone(cluster);
          }
          shell.terminal().line("removed " + name + "; stop its process if it is still running");
        });
  }
}
