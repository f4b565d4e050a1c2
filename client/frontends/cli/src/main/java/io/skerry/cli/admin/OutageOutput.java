package io.skerry.cli.admin;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.client.Skerry;
import io.skerry.client.admin.Outage;
import io.skerry.client.admin.QuorumReport;
import io.skerry.client.admin.QuorumReport.Group;
import io.skerry.client.admin.QuorumReport.Replica;
import io.skerry.client.admin.QuorumReport.Server;
import io.skerry.client.admin.RecoveryOption;
import io.skerry.proto.types.Role;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What `health` and `explain` show if a metadata group has no quorum or no server is reachable.
record OutageOutput(Outage outage) {
  /// Leaves time to start the JVM and still answer within five seconds.
  private static final int TIMEOUT_SECONDS = 3;

  /// Probes the cluster. Returns empty if it is healthy, slow or holding an election.
  ///
  /// @param paths the paths that selected the cluster
  static Optional<Outage> detect(CommandContext context, Skerry skerry, List<RemotePath> paths)
      throws IOException {
    int seconds = context.globals().timeoutSeconds().orElse(TIMEOUT_SECONDS);
    QuorumReport report = skerry.cluster().quorum(Duration.ofSeconds(seconds));
    boolean dev = new Connections(context).local(paths).isPresent();
    return Outage.of(report, context.command(), dev);
  }

  /// Returns the text that follows the problems.
  List<String> lines() {
    List<String> lines = new ArrayList<>(List.of(""));
    sites()
        .forEach((site, servers) -> {
          lines.add(
              "site %s: %d of %d servers reachable from this host"
                  .formatted(
                      site.isEmpty() ? "unknown" : site, reachable(servers), servers.size()));
          servers.forEach(server -> lines.addAll(lines(server)));
        });
    lines.addAll(List.of("", "ways to recover (see docs/operations/backup.md):"));
    for (int i = 0; i < outage.recovery().size(); i++) {
      RecoveryOption option = outage.recovery().get(i);
      lines.add((i + 1) + ". " + option.action() + '.');
      lines.add("   data loss: " + option.dataLoss());
      option.commands().forEach(command -> lines.add("     " + command));
    }
    return lines;
  }

  private List<String> lines(Server server) {
    List<String> lines = new ArrayList<>();
    boolean metadata = server.role() == Role.METADATA;
    lines.add(
        "  %s %s%s: %s"
            .formatted(
                metadata ? "metadata server" : "storage node",
                server.name(),
                server.name().equals(server.address()) ? "" : " at " + server.address(),
                server.failure().map(it -> "unreachable (" + it + ')').orElse("reachable")));
    for (Group group : outage.report().lostGroups()) {
      for (Replica replica : group.replicas()) {
        if (metadata && replica.server().equals(server.name())) {
          lines.add(
              "    group %d: %s, log index %d written %s, %s"
                  .formatted(
                      group.group(),
                      group.voters().contains(server.name()) ? "voter" : "learner",
                      replica.lastLogIndex(),
                      replica.logModifiedAt().truncatedTo(ChronoUnit.SECONDS),
                      replica
                          .leaderContactAgo()
                          .map(it -> "last had a leader " + it.toSeconds() + " s ago")
                          .orElse("no leader since the server started")));
        }
      }
    }
    return lines;
  }

  private Map<String, List<Server>> sites() {
    return outage.report().servers().stream()
        .collect(Collectors.groupingBy(Server::site, TreeMap::new, Collectors.toList()));
  }

  private static long reachable(List<Server> servers) {
    return servers.stream().filter(Server::reachable).count();
  }
}
