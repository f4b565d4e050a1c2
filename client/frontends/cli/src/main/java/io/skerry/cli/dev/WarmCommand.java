package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.localcluster.ClusterStart;
import io.skerry.localcluster.ClusterStop;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.LocalPlan;
import io.skerry.localcluster.ServerProcess;
import io.skerry.proto.files.DurableFiles;
import io.skerry.provision.ServerRole;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Builds the distribution's JVM ahead-of-time (AOT) caches by running a training workload on a
/// temporary cluster.
@Command(
    name = "warm",
    header = "Build JVM caches that make servers and commands start faster.",
    description = {
      "Briefly runs a small cluster and writes lib/*.aot in the installation directory.",
      "Run it after building or upgrading Skerry, and after changing the JDK.",
      "The caches are optional."
    },
    footer = {
      "  skerry warm                 after a build",
      "  sudo skerry warm            if root owns the installation"
    })
public final class WarmCommand extends Subcommand {
  /// Uses two metadata servers to exercise both the leader and the follower code.
  private static final LocalPlan PLAN = new LocalPlan(2, 1, 1, 1);

  private static final Duration DESCRIBE_TIMEOUT = Duration.ofSeconds(10);

  /// Writing a cache takes several seconds, and much longer on a busy machine.
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /// Runs one command line within this process.
  public interface InProcessRunner {
    int run(String... arguments);
  }

  @Option(
      names = "--train",
      hidden = true,
      paramLabel = "DIR",
      description = "Run only the training workload.")
  private Optional<String> trainingDir = Optional.empty();

  private final InProcessRunner runner;

  public WarmCommand(InProcessRunner runner) {
    this.runner = runner;
  }

  @Override
  public Integer call() throws IOException {
    if (trainingDir.isPresent()) {
      return new AotTrainingRun(runner, Path.of(trainingDir.get())).run();
    }
    Path libraries = context().distributionOrFail().resolve("lib");
    if (!Files.isWritable(libraries)) {
      throw CommandException.of(
          libraries + ": not writable; run this as the owner of the distribution");
    }
    long begin = System.nanoTime();
    Path lockFile = libraries.resolve("warm.lock");
    if (Files.exists(lockFile) && !Files.isWritable(lockFile)) {
      throw CommandException.of(
          lockFile + ": owned by another user; delete it if no skerry warm is running");
    }
    try (FileChannel lock =
        FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (lock.tryLock() == null) {
        throw CommandException.of(
            "another skerry warm is running in " + libraries + "; wait for it to finish");
      }
      AotTrainingDirectory.clearAbandoned(libraries, terminal());
      try (AotTrainingDirectory dir = AotTrainingDirectory.create(libraries)) {
        warm(dir);
      }
    }
    printLine(
        "startup caches built in " + Quantity.formatSeconds((System.nanoTime() - begin) / 1e9));
    return ExitCode.DONE;
  }

  private void warm(AotTrainingDirectory workspace) throws IOException {
    Path dir = workspace.path();
    CommandContext recording = context().withVariable(ShellLauncher.RECORD, dir.toString());
    LocalCluster cluster = new LocalCluster(workspace.layout());
    Files.createDirectories(cluster.layout().dir());
    String leader;
    try {
      new ClusterStart(cluster, new ShellLauncher(recording)).run(PLAN);
      train(dir, cluster);
      leader = leader(cluster);
      killFollowers(cluster, leader);
    } finally {
      if (cluster.exists()) {
        List<String> killed = ClusterStop.stop(cluster.processes(), TIMEOUT);
        if (!killed.isEmpty()) {
          terminal().error(String.join(" ", killed) + ": killed after shutdown timed out");
        }
      }
    }
    if (Thread.currentThread().isInterrupted()) {
      throw CommandException.of("interrupted"); // the caches may be incomplete
    }
    installCache(dir.resolve(leader + ".aot"), ServerRole.METADATA);
    installCache(dir.resolve("s1.aot"), ServerRole.STORAGE);
    installCache(dir.resolve("w1.aot"), ServerRole.WORKER);
  }

  private void train(Path dir, LocalCluster cluster) throws IOException {
    launch(cluster, Map.of(), "warm", "--train", dir.toString());
    // Train the CLI cache on one short command, because a larger cache slows every start. The
    // launcher script builds it, since it knows the JVM options.
    Files.deleteIfExists(context().distributionOrFail().resolve("lib").resolve("cli.aot"));
    launch(cluster, Map.of("SKERRY_TRAIN", "1"), "ls", "-l", "/demo");
  }

  private void launch(LocalCluster cluster, Map<String, String> variables, String... args)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(context().distributionOrFail().resolve("bin").resolve("skerry").toString());
    command.addAll(List.of(args));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().put("SKERRY_DIR", cluster.layout().dir().toString());
    builder.environment().keySet().removeAll(List.of("SKERRY_CLUSTER", "SKERRY_AS"));
    builder.environment().putAll(variables);
    Process process = builder.start();
    try {
      if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw CommandException.of(args[0] + ": timed out after " + TIMEOUT.toSeconds() + " s");
      }
      if (process.exitValue() != ExitCode.DONE) {
        throw CommandException.of(args[0] + ": failed on the temporary training cluster");
      }
    } catch (InterruptedException e) {
      process.destroy();
      Thread.currentThread().interrupt();
      throw CommandException.of("interrupted");
    }
  }

  /// Returns the leader of a namespace metadata group, which has the most complete profile.
  private static String leader(LocalCluster cluster) {
    return cluster.describe(DESCRIBE_TIMEOUT).stream()
        .flatMap(description -> description.groups().stream())
        .filter(group -> group.group() > 0)
        .map(ClusterDescription.MetadataGroup::leader)
        .flatMap(Optional::stream)
        .findFirst()
        .orElse("m1");
  }

  /// Kills the other metadata servers so that they skip writing a cache. Only one is needed.
  private static void killFollowers(LocalCluster cluster, String leader) throws IOException {
    for (ServerProcess server : cluster.processes(ServerRole.METADATA)) {
      if (!server.node().name().equals(leader)) {
        server.signal("KILL");
      }
    }
  }

  private void installCache(Path cache, ServerRole role) throws IOException {
    if (!Files.exists(cache)) {
      throw CommandException.of("the " + role.label() + " server did not write a startup cache");
    }
    // Servers may run as a different user.
    Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("rw-r--r--"));
    DurableFiles.sync(cache);
    DurableFiles.rename(cache, context().serverJvm().cache(role));
  }
}
