package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.localcluster.ClusterStart;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.ServerProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Sends signals to the servers of a local cluster.
final class Signals {
  private Signals() {}

  /// Signals each selected process once and prints the names of its nodes.
  ///
  /// @param selector a node name, `leader`, `leader:GROUP`, or `all`, which skips stopped servers
  /// @param verb the word printed before the names
  /// @return the nodes that received the signal
  /// @throws CommandException if a single node is selected and it is not running
  static List<ServerProcess> send(
      CommandContext context, LocalCluster cluster, String selector, String signal, String verb)
      throws IOException {
    List<ServerProcess> all = cluster.processes();
    List<ServerProcess> signalled = new ArrayList<>();
    for (ServerProcess process : cluster.select(selector)) {
      if (signalled.contains(process)) {
        continue;
      }
      if (process.signal(signal)) {
        List<ServerProcess> sharing =
            all.stream().filter(it -> it.pidFile().equals(process.pidFile())).toList();
        signalled.addAll(sharing);
        context.terminal().step(verb + ' ' + ClusterStart.names(sharing));
      } else if (process.isAlive()) {
        throw CommandException.of(process.node().name() + ": not permitted to signal this process");
      } else if (!selector.equals("all")) {
        throw CommandException.of(process.node().name() + ": not running");
      }
    }
    if (signalled.isEmpty()) {
      context.terminal().line("no server is running");
    }
    return signalled;
  }
}
