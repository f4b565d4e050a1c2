package io.skerry.cli.dev;

import io.skerry.cli.setup.ServerJvm;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.localcluster.ClusterStart;
import io.skerry.localcluster.ClusterStop;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.LocalPlan;
import io.skerry.localcluster.ServerProcess;
import io.skerry.localcluster.ServerRole;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Makes the start-up caches of this distribution: runs a small real cluster once, in a folder of
/// its own, and lets every kind of process write down what it loaded and compiled.
@Command(
    name = "warm",
    header = "Make start-up caches, so that servers and commands start faster.",
    description = {
      "Runs a small cluster for a moment and writes lib/*.aot of the distribution.",
      "Do it once after a build or an upgrade, and when the machine has got another Java;",
      "without caches everything works, only slower."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry warm                 after a build",
      "  sudo skerry warm            after unpacking to a folder of root's"
    })
public final class WarmCommand implements Callable<Integer> {
  /// Two metadata servers, so that leading and following both happen.
  private static final LocalPlan PLAN = new LocalPlan(2, 1, 1, 1);

  private static final Duration ASK = Duration.ofSeconds(10);

  /// Writing a cache takes a server some seconds, on a busy machine many.
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /// Runs one command line within this process.
  public interface Inside {
    int run(String... arguments);
  }

  @Option(
      names = "--practise",
      hidden = true,
      paramLabel = "DIR",
      description = "Only run typical commands.")
  private Optional<String> practise = Optional.empty();

  private final CommandContext shell;
  private final Inside inside;

  public WarmCommand(CommandContext shell, Inside inside) {
    this.shell = shell;
    this.inside = inside;
  }

  @Override
  public Integer call() throws IOException {
    if (practise.isPresent()) {
      return new AotTrainingRun(inside, Path.of(practise.get())).run();
    }
    Path libraries = shell.distributionOrFail().resolve("lib");
    if (!Files.isWritable(libraries)) {
      throw CommandException.of(
          libraries + ": not writable; run this as the owner of the distribution");
    }
    long begin = System.nanoTime();
    Path turn = libraries.resolve("warm.lock");
    if (Files.exists(turn) && !Files.isWritable(turn)) {
      throw CommandException.of(
          turn + ": is another user's; remove it if no skerry warm is at work");
    }
    try (FileChannel lock =
        FileChannel.open(turn, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (lock.tryLock() == null) {
        throw CommandException.of(
            "another skerry warm is at work in " + libraries + "; wait for it");
      }
      AotTrainingDirectory.clearAbandoned(libraries, shell.terminal());
      try (AotTrainingDirectory dir = AotTrainingDirectory.in(libraries)) {
        warm(dir);
      }
    }
    shell
        .terminal()
        .line("start-up caches made in " + Quantity.seconds((System.nanoTime() - begin) / 1e9));
    return ExitCode.DONE;
  }

  private void warm(AotTrainingDirectory warming) throws IOException {
    Path dir = warming.path();
    CommandContext recording = shell.with(ShellLauncher.RECORD, dir.toString());
    LocalCluster cluster = new LocalCluster(warming.layout());
    Files.createDirectories(cluster.layout().dir());
    String leader;
    try {
      new ClusterStart(cluster, new ShellLauncher(recording)).run(PLAN);
      practise(dir, cluster);
      leader = leader(cluster);
      endWithoutCache(cluster, leader);
    } finally {
      if (cluster.exists()) {
        List<String> killed = ClusterStop.stop(cluster.processes(), TIMEOUT);
        if (!killed.isEmpty()) {
          shell.terminal().error(String.join(" ", killed) + ": had to be killed");
        }
      }
    }
    if (Thread.currentThread().isInterrupted()) {
      throw CommandException.of("interrupted"); // servers may have been killed while they wrote
    }
    keep(dir.resolve(leader + ".aot"), ServerRole.METADATA);
    keep(dir.resolve("s1.aot"), ServerRole.STORAGE);
    keep(dir.resolve("w1.aot"), ServerRole.WORKER);
  }

  private void practise(Path dir, LocalCluster cluster) throws IOException {
    launch(cluster, Map.of(), "warm", "--practise", dir.toString());
    // Of the command line only what short commands need: a larger cache makes all of them slower.
    // Its launcher makes it, which knows how it is started.
    Files.deleteIfExists(shell.distributionOrFail().resolve("lib").resolve("cli.aot"));
    launch(cluster, Map.of("SKERRY_TRAIN", "1"), "ls", "-l", "/demo");
  }

  private void launch(LocalCluster cluster, Map<String, String> variables, String... words)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(shell.distributionOrFail().resolve("bin").resolve("skerry").toString());
    command.addAll(List.of(words));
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
        throw CommandException.of(words[0] + ": took more than " + TIMEOUT.toSeconds() + " s");
      }
      if (process.exitValue() != ExitCode.DONE) {
        throw CommandException.of(words[0] + ": failed on the cluster that caches are made with");
      }
    } catch (InterruptedException e) {
      process.destroy();
      Thread.currentThread().interrupt();
      throw CommandException.of("interrupted");
    }
  }

  /// The metadata server that has learnt most.
  private static String leader(LocalCluster cluster) {
    return cluster.describe(ASK).stream()
        .flatMap(description -> description.groups().stream())
        .filter(group -> group.group() > 0)
        .map(ClusterDescription.MetadataGroup::leader)
        .flatMap(Optional::stream)
        .findFirst()
        .orElse("m1");
  }

  /// One cache of a metadata server is enough, and each takes long to write.
  private static void endWithoutCache(LocalCluster cluster, String leader) throws IOException {
    for (ServerProcess server : cluster.processes(ServerRole.METADATA)) {
      if (!server.node().name().equals(leader)) {
        server.signal("KILL");
      }
    }
  }

  private void keep(Path made, ServerRole role) throws IOException {
    if (!Files.exists(made)) {
      throw CommandException.of("the " + role.word() + " server has written no cache");
    }
    // Servers run as another user than the one who makes this.
    Files.setPosixFilePermissions(made, PosixFilePermissions.fromString("rw-r--r--"));
    Files.move(
        made,
        ServerJvm.cache(shell, role),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
  }
}
