package io.skerry.cli.support;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.GlobalOptions;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.Skerry;
import io.skerry.client.admin.QuorumReport;
import io.skerry.client.config.ConfigurationException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntBiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Adds the output of read-only commands, all of which an operator may run.
record ClusterCollector(
    CommandContext context, ToIntBiFunction<CommandContext, String[]> runner, Duration timeout) {
  private static final int PROBE_SECONDS = 3;
  private static final Map<String, String> COMMANDS =
      Map.of(
          "nodes", "node list",
          "namespaces", "namespace list",
          "usage", "df",
          "jobs", "job list",
          "upgrade", "upgrade",
          "backups", "backup list",
          "backup-schedule", "backup schedule",
          "keys", "key list",
          "mirrors", "mirror list",
          "sync-jobs", "sync status --all");

  void addTo(Bundle bundle) {
    Duration probe = Duration.ofSeconds(context.globals().timeoutSeconds().orElse(PROBE_SECONDS));
    bundle.add("version.txt", () -> run("--version", timeout));
    QuorumReport quorum;
    try (Skerry skerry = new Connections(context).open()) {
      quorum = skerry.cluster().quorum(probe);
    } catch (IOException | CommandException | ConfigurationException e) {
      bundle.skip("cluster", FailureReason.describe(e));
      return;
    }
    bundle.add(
        "cluster/quorum.txt",
        () ->
            Stream.concat(quorum.servers().stream(), quorum.groups().stream())
                .map(it -> it + "\n")
                .collect(Collectors.joining()));
    bundle.add(
        "cluster/health.json", () -> run("health --json", quorum.isOutage() ? probe : timeout));
    COMMANDS.forEach((name, command) -> {
      String entry = "cluster/" + name + ".json";
      if (quorum.isOutage() && !quorum.isRootAvailable()) {
        bundle.skip(entry, "no quorum is reachable");
      } else {
        bundle.add(entry, () -> run(command + " --json", timeout));
      }
    });
  }

  private String run(String command, Duration limit) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
    arguments.add("--timeout=" + limit.toSeconds());
    context.globals().cluster().ifPresent(it -> arguments.add("--cluster=" + it));
    context.globals().as().ifPresent(it -> arguments.add("--as=" + it));
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var captured =
        new CommandContext(
            new GlobalOptions(),
            new Terminal(out, err, false),
            context.environment(),
            context.directory(),
            context.home(),
            context.distribution());
    int exitCode = runner.applyAsInt(captured, arguments.toArray(String[]::new));
    // The health command exits with 1 after reporting a failed cluster.
    if (exitCode != ExitCode.DONE && !(command.startsWith("health") && out.size() > 0)) {
      throw new IOException(err.toString(StandardCharsets.UTF_8).strip().replace("skerry: ", ""));
    }
    return out.toString(StandardCharsets.UTF_8);
  }
}
