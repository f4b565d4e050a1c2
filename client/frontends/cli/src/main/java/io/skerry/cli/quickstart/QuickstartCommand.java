package io.skerry.cli.quickstart;

import io.skerry.cli.dev.DirectoryOption;
import io.skerry.cli.dev.ShellLauncher;
import io.skerry.cli.dev.StatusText;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.NeedsLinux;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.localcluster.ClusterStart;
import io.skerry.localcluster.GatewayProcess;
import io.skerry.localcluster.LocalCluster;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// A guided first run: starts a standalone server, stores a directory tree as one user, reads it
/// back and compares it as another, and shows permissions, folder sync and file versions.
@NeedsLinux("to use a cluster from this machine, run: skerry join")
@Command(
    name = "quickstart",
    header = "Start a standalone server and demonstrate transfers, sync and versions.",
    description = "Uses the local cluster if there is one. Replaces /demo/quickstart.",
    footer = {"  skerry quickstart", "  skerry quickstart --dir /tmp/trial"})
public final class QuickstartCommand extends Subcommand {
  private static final String TARGET = "/demo/quickstart";
  private static final String SYNCED = TARGET + "/notes";

  /// Runs a command line in this process.
  public interface Runner {
    /// Returns the exit code.
    int run(CommandContext context, String... arguments);
  }

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory of the server (default: $SKERRY_DIR, else .skerry).")
  private Optional<String> directory = Optional.empty();

  private final Runner runner;
  private int steps;

  public QuickstartCommand(Runner runner) {
    this.runner = runner;
  }

  @Override
  public Integer call() throws IOException {
    long begin = System.nanoTime();
    LocalCluster cluster = DirectoryOption.clusterToStart(context(), directory);
    Path dir = cluster.layout().dir();
    boolean existing = cluster.exists();
    step(
        existing
            ? "Using the existing cluster in " + dir
            : "Starting a standalone server: metadata server, storage node and worker in one"
                + " process");
    new ClusterStart(cluster, new ShellLauncher(context())).runDemo();
    boolean s3 = new GatewayProcess(cluster.layout()).start(new ShellLauncher(context()));
    Clients clients = new Clients(context(), dir, runner);
    SampleTree tree = SampleTree.choose(context());
    if (existing) {
      clients.run("alice", "rm", "-r", "-f", TARGET).orFail();
    }
    store(clients, tree);
    Path scratch = Files.createTempDirectory("skerry-quickstart");
    try {
      step("Reading it back as user bob");
      terminal().step("   " + clients.run("bob", "get", "-r", TARGET, scratch.toString()).orFail());
      compare(tree, scratch.resolve("quickstart"));
      showPermissions(clients, tree);
      // The records of temporary folders should not stay in the user's state directory.
      CommandContext temporary =
          context().withVariable("XDG_STATE_HOME", scratch.resolve("state").toString());
      showSync(new SyncDemo(new Clients(temporary, dir, runner), scratch, SYNCED), existing);
    } finally {
      SampleTree.delete(scratch);
    }
    suggest(cluster, s3);
    printLine("");
    terminal()
        .step("quickstart done in " + Quantity.formatSeconds((System.nanoTime() - begin) / 1e9));
    return ExitCode.DONE;
  }

  private void step(String text) {
    steps++;
    if (steps > 1) {
      printLine("");
    }
    terminal().step(steps + ". " + text);
  }

  private void store(Clients clients, SampleTree tree) throws IOException {
    step("Storing " + tree.root() + " as " + TARGET + ", as user alice");
    terminal()
        .step("   " + clients.run("alice", "put", "-r", tree.root().toString(), TARGET).orFail());
    if (tree.hasNonWorldReadableEntries()) {
      clients.run("alice", "chmod", "-R", "a+rX", TARGET).orFail();
    }
  }

  private void compare(SampleTree tree, Path copy) throws IOException {
    step("Comparing the SHA-256 digest of every file");
    List<String> differences = tree.differences(copy);
    if (!differences.isEmpty()) {
      differences.stream().limit(10).forEach(difference -> printLine("   " + difference));
      throw CommandException.of(
          differences.size() + " differences between the original and the copy");
    }
    terminal().step("   " + tree.fileCount() + " files, all equal; tree digest: " + tree.digest());
  }

  private void showPermissions(Clients clients, SampleTree tree) {
    step("Writing there as bob, who has read permission only");
    Clients.Result result =
        clients.run("bob", "put", tree.anyFile().toString(), TARGET + "/intruder");
    if (result.exitCode() == ExitCode.DONE) {
      throw CommandException.of("bob's write was not refused");
    }
    terminal().step("   refused: " + result.error());
  }

  private void showSync(SyncDemo demo, boolean existingCluster) throws IOException {
    step("Sharing " + SYNCED + ", which alice and bob synchronize with temporary folders");
    demo.propagateEdit();
    step("Editing the file as both users: the conflict keeps both edits");
    demo.keepConflict();
    step("Restoring the first version");
    if (!demo.restoreVersion()) {
      if (!existingCluster) {
        throw CommandException.of("the first version was not kept");
      }
      terminal().step("   skipped: /demo keeps no versions (see: skerry namespace show demo)");
    }
  }

  private void suggest(LocalCluster cluster, boolean s3) {
    step("Running servers");
    new StatusText(cluster).print(terminal());
    printLine("");
    printLine("Try next:");
    if (directory.isPresent()) {
      printLine("   " + ShellCommand.export("SKERRY_DIR", cluster.layout().dir()));
    }
    suggest("--as admin console", "open the web console");
    suggest("ls -l " + TARGET, "list files as alice");
    suggest("sync --help", "keep your own folders in sync");
    if (s3) {
      suggest("s3 export " + TARGET + " quickstart", "make these files an S3 bucket");
      suggest("s3 key create", "get an AWS profile for it");
    }
    suggest("user invite --help", "invite a colleague");
    suggest("health", "check the cluster");
    if (cluster.layout().readOrFail().standalone()) {
      suggest("dev start --metadata 3 --storage 4 --sites 2", "grow into a replicated cluster");
    }
    suggest("dev stop", "stop; dev wipe also deletes the data");
  }

  private void suggest(String arguments, String purpose) {
    printLine("   %s %-44s  # %s".formatted(context().command(), arguments, purpose));
  }
}
