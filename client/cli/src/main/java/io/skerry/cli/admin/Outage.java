package io.skerry.cli.admin;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Json;
import io.skerry.client.Skerry;
import io.skerry.client.admin.HealthReport.Problem;
import io.skerry.client.admin.QuorumReport;
import io.skerry.client.admin.QuorumReport.Group;
import io.skerry.client.admin.QuorumReport.Replica;
import io.skerry.client.admin.QuorumReport.Server;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What `health` and `explain` show if a metadata group has no quorum or no server is reachable.
record Outage(QuorumReport report, List<RecoveryOption> recovery) {
  /// Leaves time to start the JVM and still answer within five seconds.
  private static final int TIMEOUT_SECONDS = 3;

  /// Probes the cluster. Returns empty if it is healthy, slow or holding an election.
  ///
  /// @param paths the paths that selected the cluster
  static Optional<Outage> detect(CommandContext context, Skerry skerry, List<RemotePath> paths)
      throws IOException {
    int seconds = context.globals().timeoutSeconds().orElse(TIMEOUT_SECONDS);
    QuorumReport report = skerry.cluster().quorum(Duration.ofSeconds(seconds));
    if (!report.isOutage()) {
      return Optional.empty();
    }
    boolean dev = new Connections(context).local(paths).isPresent();
    return Optional.of(new Outage(report, RecoveryOption.all(report, context.command(), dev)));
  }

  /// Returns whether the root group or the group of this namespace is unavailable.
  boolean affects(String namespace) {
    return !report.isRootAvailable()
        || report.lostGroups().stream().anyMatch(it -> it.namespaces().contains(namespace));
  }

  List<Problem> problems() {
    if (report.groups().isEmpty()) {
      return List.of(
          new Problem(
              "cluster",
              "no metadata server responded; they are down, stalled or cut off from this host",
              "",
              "check from another host; on a very slow network, wait longer with --timeout 30"));
    }
    return report.lostGroups().stream()
        .map(
            it ->
                new Problem(
                    "metadata group " + it.group(),
                    describe(it),
                    "a leader is elected as soon as a majority of the voters is connected",
                    "choose one of the ways to recover"))
        .toList();
  }

  private static String describe(Group group) {
    long responding =
        group.replicas().stream().map(Replica::server).filter(group.voters()::contains).count();
    int majority = group.voters().size() / 2 + 1;
    String namespaces =
        group.namespaces().isEmpty()
            ? "its namespaces"
            : "/" + String.join(", /", group.namespaces());
    return "no quorum: %d of %d voters (%s) reachable, %s; unavailable: %s"
        .formatted(
            responding,
            group.voters().size(),
            String.join(", ", group.voters()),
            responding < majority
                ? "a majority is " + majority
                : "but they cannot reach each other",
            group.group() == 0 ? "the whole cluster" : namespaces);
  }

  /// Returns the text that follows the problems.
  List<String> lines() {
    List<String> lines = new ArrayList<>(List.of(""));
    sites()
        .forEach(
            (site, servers) -> {
              lines.add(
                  "site %s: %d of %d servers reachable from this host"
                      .formatted(
                          site.isEmpty() ? "unknown" : site, reachable(servers), servers.size()));
              servers.forEach(server -> lines.addAll(lines(server)));
            });
    lines.addAll(List.of("", "ways to recover (see docs/operations/backup.md):"));
    for (int i = 0; i < recovery.size(); i++) {
      RecoveryOption option = recovery.get(i);
      lines.add((i + 1) + ". " + option.action() + '.');
      lines.add("   data loss: " + option.dataLoss());
      option.commands().forEach(command -> lines.add("     " + command));
    }
    return lines;
  }

  private List<String> lines(Server server) {
    List<String> lines = new ArrayList<>();
    boolean metadata = server.role().equals("metadata");
    lines.add(
        "  %s %s%s: %s"
            .formatted(
                metadata ? "metadata server" : "storage node",
                server.name(),
                server.name().equals(server.address()) ? "" : " at " + server.address(),
                server.failure().map(it -> "unreachable (" + it + ')').orElse("reachable")));
    for (Group group : report.lostGroups()) {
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
    return report.servers().stream()
        .collect(Collectors.groupingBy(Server::site, TreeMap::new, Collectors.toList()));
  }

  private static long reachable(List<Server> servers) {
    return servers.stream().filter(Server::reachable).count();
  }

  Object json() {
    List<Object> sites = new ArrayList<>();
    sites()
        .forEach(
            (site, servers) ->
                sites.add(Json.object("site", site, "reachable", reachable(servers) > 0)));
    return Json.object(
        "sites", sites,
        "servers", report.servers().stream().map(Outage::serverJson).toList(),
        "groups", report.groups().stream().map(Outage::groupJson).toList(),
        "recovery", recovery.stream().map(RecoveryOption::json).toList());
  }

  private static Object serverJson(Server server) {
    return Json.object(
        "name", server.name(),
        "role", server.role(),
        "site", server.site(),
        "address", server.address(),
        "reachable", server.reachable(),
        "failure", server.failure());
  }

  private static Object groupJson(Group group) {
    return Json.object(
        "group", group.group(),
        "state", group.state().name().toLowerCase(Locale.ROOT).replace('_', '-'),
        "voters", group.voters(),
        "namespaces", group.namespaces(),
        "replicas", group.replicas().stream().map(Outage::replicaJson).toList());
  }

  private static Object replicaJson(Replica replica) {
    return Json.object(
        "server",
        replica.server(),
        "lastLogIndex",
        replica.lastLogIndex(),
        "logModifiedAt",
        replica.logModifiedAt(),
        "leaderContactSecondsAgo",
        replica.leaderContactAgo().map(Duration::toSeconds));
  }
}
