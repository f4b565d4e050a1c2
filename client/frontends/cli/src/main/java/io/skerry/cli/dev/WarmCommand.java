package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.NeedsLinux;
import io.skerry.cli.shell.Subcommand;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Documents `skerry warm`, which the launcher passes to `bin/warm`, and runs that script's
/// training workload.
@NeedsLinux("this system needs no startup caches")
@Command(
    name = "warm",
    header = "Build JVM caches that make servers and commands start faster.",
    description = {
      "Briefly runs temporary servers on loopback, unless the caches are current. The owner of the"
          + " installation builds them for all users, in lib. Other users build their own, in"
          + " ~/.cache/skerry/jvm.",
      "The caches are optional. Missing ones are built in the background, unless SKERRY_WARM is 0."
    },
    footer = {
      "  skerry warm                 before a benchmark",
      "  sudo skerry warm            for all users, if root owns the installation"
    })
public final class WarmCommand extends Subcommand {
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

  @Option(names = "--workload", hidden = true, description = "The commands to train on.")
  private AotTrainingRun.Workload workload = AotTrainingRun.Workload.LIST;

  private final InProcessRunner runner;

  public WarmCommand(InProcessRunner runner) {
    this.runner = runner;
  }

  @Override
  public Integer call() throws IOException {
    String dir =
        trainingDir.orElseThrow(
            () -> CommandException.usage("run this command through bin/skerry, without options"));
    return new AotTrainingRun(runner, context().normalizedPath(dir)).run(workload);
  }
}
