package io.skerry.cli.support;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.config.LocalClusterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntBiFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Writes an archive of diagnostics.
@Command(
    name = "support-bundle",
    header = "Collect diagnostics into an archive, without secrets.",
    description =
        "Collects the cluster's state, and the configuration, metrics and recent logs of the"
            + " servers on this host. Works as an operator and without a quorum. The archive"
            + " contains names, addresses and some paths, but no keys, tokens or file contents."
            + " Nothing is uploaded.",
    footer = {
      "  skerry --as admin support-bundle",
      "  skerry support-bundle --dir /srv/skerry incident.zip"
    })
public final class SupportBundleCommand extends Subcommand {
  private static final Path INSTALLED = Path.of("/var/lib/skerry");
  private static final int TIMEOUT_SECONDS = 10;

  private record Result(Path file, long bytes, Map<String, String> missing) {}

  private final ToIntBiFunction<CommandContext, String[]> runner;

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "New ZIP file (default: skerry-support-TIME.zip).")
  private Optional<String> file = Optional.empty();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Where to look for servers; repeatable (default: /var/lib/skerry and the local cluster).")
  private List<String> directories = new ArrayList<>();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  /// @param runner runs another command line and returns its exit code
  public SupportBundleCommand(ToIntBiFunction<CommandContext, String[]> runner) {
    this.runner = runner;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path target = target();
    List<Path> roots = roots();
    Duration timeout =
        Duration.ofSeconds(context().globals().timeoutSeconds().orElse(TIMEOUT_SECONDS));
    terminal().note("collecting diagnostics");
    Map<String, String> missing;
    try (Bundle bundle = new Bundle(new Redactor(context().environment()))) {
      new ClusterCollector(context(), runner, timeout).addTo(bundle);
      HostCollector host = new HostCollector(bundle, timeout);
      host.addSystem();
      host.addServers(roots);
      missing = bundle.write(target, timeout.multipliedBy(2));
    }
    if (json) {
      terminal().json(new Result(target, Files.size(target), missing));
    } else {
      missing.forEach((name, reason) -> terminal().note("not collected: " + name + ": " + reason));
      printLine(
          "wrote " + target + "; it contains names and addresses, so review it before sharing");
    }
    return ExitCode.DONE;
  }

  private Path target() {
    String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
    Path target = context().localFile(file.orElse("skerry-support-" + time + ".zip"));
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw CommandException.of(target + ": already exists");
    }
    return target;
  }

  private List<Path> roots() {
    if (directories.isEmpty()) {
      Optional<Path> local =
          LocalClusterFile.of(context().processEnvironment()).map(LocalClusterFile::dir);
      return Stream.concat(
              Stream.of(INSTALLED), local.filter(it -> !it.startsWith(INSTALLED)).stream())
          .toList();
    }
    List<Path> roots = directories.stream().map(context()::normalizedPath).toList();
    for (Path root : roots) {
      if (!Files.isDirectory(root)) {
        throw CommandException.of(root + ": no such directory");
      }
    }
    return roots;
  }
}
