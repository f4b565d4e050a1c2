package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.RelayController;
import io.skerry.localcluster.ServerProcess;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Creates and heals simulated network partitions.
@Command(
    name = "partition",
    header = "Isolate a server from the other servers, or reconnect it.",
    description = {
      "Traffic to and from other servers stalls without closing connections, as if a cable were"
          + " unplugged. Clients can still reach the isolated server.",
      "The first partition restarts the servers one at a time behind a proxy. Requires Linux but"
          + " not root. skerry dev stop heals all partitions.",
    },
    footer = {
      "  skerry dev partition leader:1 on",
      "  skerry dev partition s2 on",
      "  skerry dev partition s2 off",
      "  skerry dev partition all off"
    })
public final class DevPartition extends Subcommand {
  @Parameters(
      index = "0",
      paramLabel = "NODE",
      description =
          "A node name, all, leader (of the root metadata group) or leader:N (of metadata group"
              + " N).")
  private String node = "";

  @Parameters(
      index = "1",
      paramLabel = "on|off",
      description = "on isolates the server; off reconnects it.")
  private String state = "";

  @Mixin private final DirectoryOption directory = new DirectoryOption();

  @Override
  public Integer call() throws IOException {
    LocalCluster cluster = directory.cluster(context());
    return switch (state) {
      case "on" -> isolate(cluster);
      case "off" -> reconnect(cluster);
      default ->
          throw CommandException.usage("dev partition: expected on or off, not \"" + state + '"');
    };
  }

  private int isolate(LocalCluster cluster) throws IOException {
    cluster.requireSeparateProcesses(context().command());
    if (cluster.processes().stream().noneMatch(ServerProcess::isAlive)) {
      throw CommandException.of("the cluster is not running; start it with: skerry dev start");
    }
    names(cluster); // validate the name before restarting anything
    RelayController relays = new RelayController(cluster);
    relays.enable(new ShellLauncher(context()));
    List<String> names = names(cluster);
    relays.updateIsolatedNodes(isolated -> isolated.addAll(names));
    names.forEach(name -> printLine("isolated " + name));
    return ExitCode.DONE;
  }

  private int reconnect(LocalCluster cluster) throws IOException {
    RelayController relays = new RelayController(cluster);
    Set<String> isolated = new TreeSet<>(relays.isolatedNodes());
    if (isolated.isEmpty()) {
      throw CommandException.of("no server is isolated");
    }
    List<String> names = node.equals("all") ? List.copyOf(isolated) : names(cluster);
    for (String name : names) {
      if (!isolated.contains(name)) {
        throw CommandException.of(
            name + " is not isolated; isolated servers: " + String.join(", ", isolated));
      }
    }
    relays.updateIsolatedNodes(current -> current.removeAll(names));
    names.forEach(name -> printLine("reconnected " + name));
    return ExitCode.DONE;
  }

  private List<String> names(LocalCluster cluster) throws IOException {
    return cluster.select(node).stream().map(process -> process.node().name()).toList();
  }
}
