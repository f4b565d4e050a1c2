package io.skerry.cli.sync.jobs;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.sync.FolderOptions;
import io.skerry.client.Skerry;
import io.skerry.client.config.ProtectedPaths;
import io.skerry.sync.SyncListener;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.sync.folder.FolderSync;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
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
    ClusterSelection selection = ClusterSelection.of(context(), path);
    Job job;
    try (var _ = store().lockDefinitions()) {
      requireSeparate(settings);
      job =
          new Job(
              name.orElseGet(() -> defaultName(settings.folder())),
              UUID.randomUUID().toString(),
              settings,
              selection,
              every,
              false);
      if (store().contains(job.name())) {
        throw CommandException.of("a job named " + job.name() + " already exists");
      }
      bind(job);
      store().deleteHistory(job.name());
      store().write(job);
    }
    print(
        job.json(),
        "added job %s: %s with %s".formatted(job.name(), settings.folder(), settings.path()));
    report(job);
    if (!store().isDaemonRunning() && wantsDaemon()) {
      new DaemonControl(context(), store()).start();
    } else {
      checkDaemon();
    }
  }

  private boolean wantsDaemon() throws IOException {
    return start.isPresent()
        ? start.get()
        : !json() && terminal().offer("Start the sync daemon now, to keep the folder in sync?");
  }

  private void bind(Job job) throws IOException {
    SyncListener notices =
        new SyncListener() {
          @Override
          public void notice(String message) {
            terminal().note(message);
          }
        };
    try (Skerry client = Skerry.connect(job.selection().config(context()));
        FolderSync folder =
            FolderSync.open(
                client, job.settings(), Set.of(), notices, context().processEnvironment())) {
      folder.connect();
    }
  }

  private void requireSeparate(FolderSettings settings) throws IOException {
    Path folder = ProtectedPaths.realPath(settings.folder());
    for (Job job : store().list(terminal()::error)) {
      Path other = ProtectedPaths.realPath(job.settings().folder());
      if (other.equals(folder)) {
        throw CommandException.of(local + " is already synchronized by job " + job.name());
      }
      if (other.startsWith(folder) || folder.startsWith(other)) {
        throw CommandException.of(
            local + " overlaps " + other + ", the folder of job " + job.name());
      }
    }
  }

  private String defaultName(Path folder) {
    String stem =
        Objects.toString(folder.getFileName(), "")
            .replaceAll("[^\\p{L}\\p{M}\\p{N}._]+", "-")
            .replaceFirst("^[.-]*(.{0,40}).*", "$1");
    String base = Job.isValidName(stem) ? stem : "job";
    String candidate = base;
    for (int i = 2; store().contains(candidate); i++) {
      candidate = base + "-" + i;
    }
    return candidate;
  }
}
