package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Terminal;
import io.skerry.provision.join.NewCluster;
import io.skerry.provision.join.RegisteredIdentity;
import io.skerry.provision.join.ServerAddresses;
import io.skerry.provision.launch.MetadataTool;
import io.skerry.transport.net.HostPort;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/// Options that specify the initial metadata servers and the output directory.
final class InitialServers {
  private static final Pattern SERVER =
      Pattern.compile("([a-z0-9-]+)=([^:@\\[]+|\\[[^@\\]]+])(?::([0-9]{1,5}))?(?:@([a-z0-9-]+))?");

  @Option(
      names = "--metadata",
      paramLabel = "NAME=HOST[:PORT][@SITE]",
      required = true,
      description =
          "A metadata server; repeat for each. Three tolerate one failure, five tolerate two. Uses"
              + " PORT (default: 9400) for gRPC, PORT+1 for join requests and PORT+2 for monitoring"
              + " on the loopback address.")
  private List<String> metadata = List.of();

  @Option(
      names = "--tie-breaker",
      paramLabel = "NAME=HOST[:PORT]@SITE",
      description =
          "A further metadata server, at a site of its own, that provides the deciding vote between"
              + " two sites and never stays leader.")
  private Optional<String> tieBreaker = Optional.empty();

  @Option(names = "--dir", paramLabel = "DIR", description = "Output directory (default: skerry).")
  private String directory = "skerry";

  NewCluster cluster(CommandContext context) {
    return cluster(context, directory, servers(metadata, tieBreaker));
  }

  static NewCluster cluster(
      CommandContext context, String directory, List<NewCluster.Server> servers) {
    return new NewCluster(
        new MetadataTool(context.serverJvm()), context.normalizedPath(directory), servers);
  }

  /// Parses the values of `--metadata` and `--tie-breaker`.
  static List<NewCluster.Server> servers(List<String> metadata, Optional<String> tieBreaker) {
    List<NewCluster.Server> servers =
        metadata.stream().map(it -> parseServer(it, /* tieBreaker= */ false)).toList();
    if (tieBreaker.isEmpty()) {
      return servers;
    }
    NewCluster.Server added = parseServer(tieBreaker.get(), /* tieBreaker= */ true);
    if (!tieBreaker.get().contains("@")
        || servers.stream().anyMatch(it -> it.site().equals(added.site()))) {
      throw CommandException.usage(
          "--tie-breaker needs a site without other servers, as in m3=HOST@c");
    }
    return Stream.concat(servers.stream(), Stream.of(added)).toList();
  }

  private static NewCluster.Server parseServer(String text, boolean tieBreaker) {
    String option = tieBreaker ? "--tie-breaker " : "--metadata ";
    Matcher matcher = SERVER.matcher(text);
    if (!matcher.matches()) {
      throw CommandException.usage(
          option + text + ": expected NAME=HOST[:PORT][@SITE], with any IPv6 address in brackets");
    }
    int port =
        matcher.group(3) == null
            ? ServerAddresses.METADATA_PORT
            : Integer.parseInt(matcher.group(3));
    if (port < 1 || port > ServerAddresses.MAX_PORT) {
      throw CommandException.usage(
          option + text + ": the port must be between 1 and " + ServerAddresses.MAX_PORT);
    }
    String host = HostPort.stripBrackets(matcher.group(2));
    return new NewCluster.Server(
        matcher.group(1),
        new HostPort(host, port),
        matcher.group(4) == null ? "a" : matcher.group(4),
        tieBreaker);
  }

  /// Prints instructions for starting the servers.
  static void printNextSteps(Terminal terminal, NewCluster cluster, RegisteredIdentity admin) {
    JoinCommand.printOtherDefault(terminal, admin);
    terminal.line("identity admin added to " + admin.configFile());
    printStartCommands(terminal, cluster);
  }

  static void printStartCommands(Terminal terminal, NewCluster cluster) {
    terminal.line("next, run skerry server metadata --config FILE on each metadata server:");
    for (NewCluster.Server server : cluster.servers()) {
      terminal.line("  " + server.name() + ": " + cluster.config(server));
    }
  }
}
