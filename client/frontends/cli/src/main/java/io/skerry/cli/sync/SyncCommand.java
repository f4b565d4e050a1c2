package io.skerry.cli.sync;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.FailureReason;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CancelOnSignal;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.IdentityRenewer;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.proto.types.Spelling;
import io.skerry.sync.MassDeletion;
import io.skerry.sync.OfflineException;
import io.skerry.sync.SyncReport;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.sync.folder.FolderSync;
import io.skerry.syncdaemon.folder.ContinuousSync;
import io.skerry.syncdaemon.folder.ForegroundSync;
import java.io.IOException;
import java.nio.file.Files;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Synchronizes a folder in the foreground, once or continuously.
@Command(
    name = "sync",
    header = "Keep a local folder and a cluster directory in sync.",
    customSynopsis = {
      "skerry sync [OPTIONS] LOCAL_DIR /NAMESPACE/PATH",
      "       skerry sync COMMAND"
    },
    description = {
      "",
      "Copies changes, renames and deletions in both directions. The first run creates a missing"
          + " side and deletes nothing. If both sides have changed a file, both versions are kept."
          + " Patterns in .skerryignore files exclude files on all devices.",
      "",
      "Exits with 0 only if both sides agree durably. Write ./NAME for a folder that is named like"
          + " a command."
    },
    subcommands = {
      SyncConflicts.class,
      SyncResolve.class,
      SyncConfirm.class,
      SyncIgnore.class,
      SyncKept.class,
      SyncVerify.class
    },
    footer = {
      "  skerry sync notes /demo/notes              run one pass",
      "  skerry sync --watch notes /demo/notes      keep running, also while offline",
      "  skerry sync --conflict '*.md=merge' notes /demo/notes",
      "  skerry sync --direction down --only 2026 photos /demo/photos"
    })
public final class SyncCommand extends Subcommand {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private final FolderOptions options = new FolderOptions();

  @Option(names = "--watch", description = "Keep running, and propagate changes as they happen.")
  private boolean watch;

  @Option(
      names = {"-n", "--dry-run"},
      description = "Print what would be done and change nothing.")
  private boolean dryRun;

  @Option(
      names = "--confirm-deletions",
      description =
          "Carry out the mass deletion or rewrite that was reported or, if none was, a new one.")
  private boolean confirm;

  @Option(
      names = "--restore-deleted",
      description = "Like --confirm-deletions, but copy the files back.")
  private boolean restore;

  @Option(
      names = "--reset",
      description = "Start over, possibly with another path: merge both sides and delete nothing.")
  private boolean reset;

  @Option(
      names = {"-v", "--verbose"},
      description = "Print each change.")
  private boolean verbose;

  @Option(
      names = {"-q", "--quiet"},
      description = "Suppress the progress bar and summary.")
  private boolean quiet;

  @Option(names = "--json", description = "Print each summary as a JSON object on one line.")
  private boolean json;

  @Parameters(index = "0", arity = "0..1", paramLabel = "LOCAL_DIR", description = "Local folder.")
  private String local = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PATH",
      description = "Directory in the cluster.")
  private Optional<String> path = Optional.empty();

  @Override
  public Integer call() throws IOException {
    String suggestion = Spelling.suggestion(local, spec.subcommands().keySet());
    if (!suggestion.isEmpty()
        && path.filter(it -> it.startsWith("/") || it.contains("://")).isEmpty()
        && Files.notExists(context().localPath(local))) {
      throw CommandException.usage("sync: unknown command: " + local + suggestion);
    }
    if (path.isEmpty()) {
      throw CommandException.usage(
          "sync: expected LOCAL_DIR /NAMESPACE/PATH or a command (see: skerry sync --help)");
    }
    boolean scheduled = options.every().isPresent();
    if (Stream.of(watch, scheduled, dryRun, confirm, restore).filter(set -> set).count() > 1) {
      throw CommandException.usage(
          "use only one of --watch, --every, --dry-run, --confirm-deletions and --restore-deleted");
    }
    RemotePath remote = RemotePath.parse(path.get());
    FolderSettings settings = options.settings(context(), context().normalizedPath(local), remote);
    var format = new SyncPrinter.Format(json, quiet, verbose || (dryRun && !quiet), dryRun);
    boolean continuous = watch || scheduled;
    Connections connections = new Connections(context());
    ClientConfig config = connections.configForSync(remote, continuous);
    try (CancelOnSignal signal = new CancelOnSignal();
        Skerry client = continuous ? Skerry.connect(config) : connections.connect(config);
        SyncPrinter printer = new SyncPrinter(terminal(), settings.folder(), format)) {
      if (continuous) {
        try (var _ = IdentityRenewer.start(config, printer::notice)) {
          return keepRunning(client, settings, printer, signal);
        }
      }
      try (FolderSync sync =
          FolderSync.open(client, settings, flags(), printer, context().processEnvironment())) {
        signal.onSignal(sync::cancel);
        int exitCode = printer.finish(runPass(sync));
        if (!dryRun) {
          warnOfMissingSubtrees(settings);
          renew(config);
        }
        return exitCode;
      }
    } catch (OfflineException e) {
      throw CommandException.of("offline: " + e.getMessage() + "; run the command again later");
    }
  }

  private Set<FolderSync.Flag> flags() {
    Set<FolderSync.Flag> flags = EnumSet.noneOf(FolderSync.Flag.class);
    if (reset) {
      flags.add(FolderSync.Flag.RESET);
    }
    if (dryRun) {
      flags.add(FolderSync.Flag.READ_ONLY);
    }
    return flags;
  }

  private SyncReport runPass(FolderSync sync) throws IOException {
    if (dryRun) {
      return sync.dryRun();
    }
    if (confirm) {
      return sync.syncOnce(MassDeletion.CONFIRM);
    }
    return sync.syncOnce(restore ? MassDeletion.RESTORE : MassDeletion.HOLD);
  }

  private void warnOfMissingSubtrees(FolderSettings settings) {
    for (String subtree : settings.missingSubtrees()) {
      terminal().error("warning: --only " + subtree + " matches nothing in the folder");
    }
  }

  private void renew(ClientConfig config) {
    try {
      IdentityRenewer.renewIfDue(config);
    } catch (IOException e) {
      terminal().error("cannot renew the certificate: " + FailureReason.describe(e));
    }
  }

  private int keepRunning(
      Skerry client, FolderSettings settings, SyncPrinter printer, CancelOnSignal signal)
      throws IOException {
    if (terminal().isInteractive() && !quiet) {
      terminal().note("keeping " + local + " in sync (press Ctrl-C to stop)");
    }
    var folder = new ContinuousSync.Folder(settings, flags(), context().processEnvironment());
    var sync = new ForegroundSync(client, folder, options.every(), printer);
    signal.onSignal(sync::stop);
    sync.run(printer::failed);
    return ExitCode.DONE;
  }
}
