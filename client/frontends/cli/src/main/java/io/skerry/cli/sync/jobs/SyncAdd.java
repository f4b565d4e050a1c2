package io.skerry.cli.sync.jobs;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.GlobalOptions;
import io.skerry.cli.sync.FolderOptions;
import io.skerry.client.config.TokenAccess;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.syncdaemon.jobs.ClusterSelection;
import io.skerry.syncdaemon.jobs.Job;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Defines a job and binds its folder to the cluster.
@Command(
    name = "add",
    header = "Add a job that the sync daemon keeps running.",
    description =
        "The job watches both sides unless --every is given. It keeps the cluster and identity"
            + " that this command uses. A missing side is created now.",
    footer = {
      "  skerry sync add ~/notes /demo/notes",
      "  skerry sync add --start ~/team /data/team",
      "  skerry sync add /srv/scans /demo/scans --name scans --direction up --every 15m"
    })
final class SyncAdd extends JobSubcommand {
  @Parameters(index = "0", paramLabel = "LOCAL_DIR", description = "Local folder.")
  private String local = "";

  @Parameters(index = "1", paramLabel = "PATH", description = "Directory in the cluster.")
  private String remote = "";

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "Name of the job (default: derived from the folder's name).")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--start",
      negatable = true,
      description = "Start the daemon if it is not running (default: ask on a terminal, else no).")
  private Optional<Boolean> start = Optional.empty();

  @Mixin private FolderOptions options = new FolderOptions();

  @Override
  void run() throws IOException {
    if (name.isPresent() && !Job.isValidName(name.get())) {
      throw CommandException.usage(
          "--name takes up to 48 letters, digits, '_', '.' or '-', and cannot start with . or -");
    }
    RemotePath path = RemotePath.parse(remote);
    FolderSettings settings = options.settings(context(), context().normalizedPath(local), path);
    Optional<Duration> every = options.every();
    Job job = jobs().add(name, settings, selection(path), every);
    print(
        definition(job),
        "added job %s: %s with %s".formatted(job.name(), settings.folder(), settings.path()));
    report(job);
    if (!daemon(context()).isRunning() && wantsDaemon()) {
      SyncStart.start(context());
    } else {
      checkDaemon();
    }
  }

  private ClusterSelection selection(RemotePath path) {
    GlobalOptions globals = context().globals();
    for (String variable : List.of(TokenAccess.VARIABLE, TokenAccess.WORKLOAD_VARIABLE)) {
      if (globals.as().isEmpty() && context().variable(variable).isPresent()) {
        throw CommandException.of(
            "a job does not store " + variable + "; use --as with an identity from skerry join");
      }
    }
    return ClusterSelection.of(
        context().processEnvironment(),
        new Connections(context()).select(path.cluster()),
        globals.as().or(() -> context().variable("SKERRY_AS")),
        globals.site(),
        globals.timeoutSeconds());
  }

  private boolean wantsDaemon() throws IOException {
    return start.isPresent()
        ? start.get()
        : !json() && terminal().offer("Start the sync daemon now, to keep the folder in sync?");
  }
}
