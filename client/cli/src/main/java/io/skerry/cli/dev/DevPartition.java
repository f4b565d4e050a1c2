package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Terminal;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.Relays;
import io.skerry.localcluster.ServerProcess;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Creates and heals simulated network partitions.
@Command(
    name = "partition",
    header = "Isolate a server from the other servers, or reconnect it.",
    description = {
      "Traffic to and from other servers stalls without closing connections, as if a cable were unplugged. Clients can still reach the isolated server.",
      "The first partition restarts the servers one at a time behind a proxy. Requires Linux but not root. skerry dev stop heals all partitions.",
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry dev partition leader:1 on",
      "  skerry dev partition s2 on",
      "  skerry dev partition s2 off",
      "  skerry dev partition all off"
    })
public final class DevPartition implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "NODE",
      description = "A node name, all, leader (of the root metadata group) or leader:N (of metadata group N).")
  private String node = "";

  @Parameters(index = "1", paramLabel = "on|off", description = "on isolates the server; off reconnects it.")
  private String state = "";

  @Mixin private final DirectoryOption directory = new DirectoryOption();

  private final CommandContext shell;

  public DevPartition(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    LocalCluster cluster = directory.cluster(shell);
    return switch (state) {
      case "on" -> on(cluster);
      case "off" -> off(cluster);
      default ->
          throw CommandException.usage(
              "dev partition: expected on or off, not \"" + state + '"');
    };
  }

  private int on(LocalCluster cluster) throws IOException {
    cluster.requireSeparateProcesses(shell.command());
    if (cluster.processes().stream().noneMatch(ServerProcess::alive)) {
      throw CommandException.of("the cluster is not running; start it with: skerry dev start");
    }
    names(cluster); // validate the name before restarting anything
    Relays relays = new Relays(cluster);
    relays.place(new ShellLauncher(shell));
    List<String> names = names(cluster);
    relays.change(cut -> cut.addAll(names));
    Terminal terminal = shell.terminal();
    names.forEach(name -> terminal.line("isolated " + name));
    return ExitCode.DONE;
  }

  private int off(LocalCluster cluster) throws IOException {
    Relays relays = new Relays(cluster);
    Set<String> cut = new TreeSet<>(relays.cutOff());
    if (cut.isEmpty()) {
      throw CommandException.of("no server is isolated");
    }
    List<String> names = node.equals("all") ? List.copyOf(cut) : names(cluster);
    for (String name : names) {
      if (!cut.contains(name)) {
        throw CommandException.of(name + " is not isolated; isolated servers: " + String.join(", ", cut));
      }
    }
    relays.change(now -> now.removeAll(names));
    names.forEach(name -> shell.terminal().line("reconnected " + name));
    return ExitCode.DONE;
  }

  private List<String> names(LocalCluster cluster) throws IOException {
    return cluster.selected(node).stream().map(process -> process.node().name()).toList();
  }
}
