package io.skerry.cli.transfer;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.FailureReason;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CancelOnSignal;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.transfer.Side.Operand;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.transfer.Transfer;
import io.skerry.transfer.TransferSettings;
import io.skerry.transfer.TransferSettings.Flag;
import io.skerry.transfer.cluster.ClusterStore;
import io.skerry.transfer.local.LocalStore;
import io.skerry.transfer.store.Location;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;

/// The implementation of put, get and cp.
abstract class TransferCommand extends Subcommand {
  /// Help text for all three commands.
  static final String FIDELITY =
      "Preserves modes, timestamps, symbolic links, hard links, holes, user extended attributes and"
          + " ACLs. A file appears only when it is complete.";

  /// Help text for put and get.
  static final String ACCOUNTS =
      "Without --owners or --numeric-ids, an ACL entry is copied only if the target has a user or"
          + " group of the same name.";

  static final String TARGET_RULE =
      "As with cp, sources are copied into TARGET if it is a directory; otherwise TARGET is the new"
          + " name. Existing files are replaced only with -f.";

  @Mixin final TransferOptions options = new TransferOptions();

  /// Which sides of a transfer are in the cluster.
  enum Direction {
    UP("uploaded"),
    DOWN("downloaded"),
    WITHIN("copied");

    private final String verb;

    Direction(String verb) {
      this.verb = verb;
    }
  }

  /// Runs the transfer and returns the exit code.
  final int transfer(Direction direction, List<String> operands, boolean clone) throws IOException {
    TransferSettings settings = options.settings(clone);
    if (options.targetDirectory.isPresent() && options.noTargetDirectory) {
      throw CommandException.usage("cannot combine -t and -T");
    }
    if (options.targetDirectory.isEmpty() && operands.size() < 2) {
      throw CommandException.usage("missing TARGET after '" + operands.getFirst() + "'");
    }
    List<String> sources = new ArrayList<>(operands);
    String target = options.targetDirectory.orElseGet(sources::removeLast);
    List<RemotePath> remote = new ArrayList<>();
    if (direction != Direction.DOWN) {
      remote.add(RemotePath.parse(target));
    }
    if (direction != Direction.UP) {
      sources.forEach(source -> parseSource(source).ifPresent(remote::add));
    }
    if (direction != Direction.WITHIN) {
      LocalStore.preload(context().processEnvironment());
    }
    Connections connections = new Connections(context());
    ClientConfig config = connections.configFor(remote);
    if (direction == Direction.UP
        && context().globals().timeoutSeconds().isEmpty()
        && sources.stream().anyMatch(this::isUnrepeatable)) {
      requireReachable(config, target);
      config = config.withHardRetries(line -> terminal().note("skerry: " + line));
    }
    try (Skerry client = connections.connect(config)) {
      return run(client, direction, settings, sources, target);
    }
  }

  /// Returns whether a local source is consumed by reading it. With -r, named pipes are not read.
  private boolean isUnrepeatable(String source) {
    if (source.equals("-")) {
      return true;
    }
    try {
      Path path = context().localPath(source);
      return Files.readAttributes(path, BasicFileAttributes.class).isOther()
          && (!options.recursive || Side.Local.descriptor(path).isPresent());
    } catch (IOException | CommandException e) {
      return false; // reported when the source is copied
    }
  }

  /// Looks up the target with the normal timeout, before any input is consumed.
  private static void requireReachable(ClientConfig config, String target) throws IOException {
    try (Skerry client = Skerry.connect(config.withoutCaches())) {
      Side cluster = new Side.Cluster(new ClusterStore(client), client);
      var _ = cluster.store().find(Location.of(cluster.resolve(target).path()));
    }
  }

  /// Returns empty for a source whose error is reported later, without stopping the others.
  private static Optional<RemotePath> parseSource(String source) {
    try {
      return Optional.of(RemotePath.parse(source));
    } catch (CommandException e) {
      if (e.exitCode() == ExitCode.USAGE) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private int run(
      Skerry client,
      Direction direction,
      TransferSettings settings,
      List<String> sources,
      String targetArgument)
      throws IOException {
    Path cache = context().processEnvironment().cacheDirectory().resolve("transfers");
    LocalStore local = new LocalStore(cache, options.resume, context().processEnvironment());
    if (direction != Direction.WITHIN
        && !local.hasOwners()
        && (settings.has(Flag.OWNERS) || settings.has(Flag.NUMERIC_IDS))) {
      throw CommandException.usage("--owners and --numeric-ids need Linux");
    }
    Side cluster = new Side.Cluster(new ClusterStore(client), client);
    Side from = direction == Direction.UP ? new Side.Local(local, context(), 0) : cluster;
    Side to = direction == Direction.DOWN ? new Side.Local(local, context(), 1) : cluster;
    Operand target = to.resolve(targetArgument);
    boolean toStandardOutput = target.descriptor().orElse(-1) == 1 && !options.dryRun;
    if (toStandardOutput && (options.json || options.statistics || options.printsEntries())) {
      throw CommandException.usage(
          "--json, --stats and -v need standard output, which is the target");
    }
    options.quiet |=
        toStandardOutput
            || (direction == Direction.WITHIN
                && !(terminal().isInteractive() || options.statistics || options.dryRun));
    TransferReport report = new TransferReport(terminal(), options, direction.verb);
    Transfer transfer = new Transfer(from.store(), to.store(), settings, report);
    try (CancelOnSignal signal = new CancelOnSignal();
        client) {
      signal.onSignal(() -> cancel(transfer, local));
      try (local;
          transfer) {
        new OperandCopier(
                new OperandCopier.Setup(from, to, settings.filter(), terminal(), cache),
                new StreamCopy(client, options, report, transfer),
                target)
            .copyAll(sources);
      } finally {
        report.close();
      }
      if (transfer.isStopped() && !report.hasProblems()) {
        report.failed(
            CommandException.of(
                "interrupted; repeat the command (--resume continues regular files)"));
      }
      report.printSummary(client.statistics());
      terminal().flush();
    }
    return report.hasProblems() ? ExitCode.FAILED : ExitCode.DONE;
  }

  private void cancel(Transfer transfer, LocalStore local) {
    transfer.cancel();
    try {
      local.close();
    } catch (IOException e) {
      terminal().error(FailureReason.describe(e));
    }
  }
}
