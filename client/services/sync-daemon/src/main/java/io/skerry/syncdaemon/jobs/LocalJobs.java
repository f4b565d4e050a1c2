package io.skerry.syncdaemon.jobs;

import io.skerry.client.Skerry;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.ProtectedPaths;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncStatus;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.sync.folder.FolderSync;
import java.io.IOException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/// The sync jobs of one user on this machine. Changes take effect in a running [SyncDaemon], and do
/// not need one. Safe for use by several threads and processes.
///
/// Methods that contact a cluster throw `ConfigurationException` if the job's cluster or identity
/// is no longer configured.
public final class LocalJobs {
  private final ProcessEnvironment user;
  private final JobStore store;
  private final JobOutput output;

  /// @param output receives notices of [#add], and an error for each unreadable definition that a
  ///   search skips
  public LocalJobs(ProcessEnvironment user, JobOutput output) {
    this.user = user;
    this.output = output;
    store = JobStore.of(user);
  }

  /// Returns the jobs in name order, and passes a message for each unreadable one to `errors`.
  public List<Job> list(Consumer<String> errors) throws IOException {
    return store.list(errors);
  }

  /// Returns whether a job has this name.
  public boolean contains(String name) {
    return store.contains(name);
  }

  /// Returns the job with this name.
  ///
  /// @throws IOException if its definition is unreadable
  public Optional<Job> named(String name) throws IOException {
    if (!store.contains(name)) {
      return Optional.empty();
    }
    // A file system that ignores case also finds the job under another spelling.
    Path file = store.definitions().resolve(name).toRealPath(LinkOption.NOFOLLOW_LINKS);
    return store.read(String.valueOf(file.getFileName()));
  }

  /// Returns the job of a folder, after resolving symbolic links.
  public Optional<Job> ofFolder(Path folder) throws IOException {
    Path real = ProtectedPaths.realPath(folder);
    return store.list(output::error).stream()
        .filter(job -> ProtectedPaths.realPath(job.settings().folder()).equals(real))
        .findFirst();
  }

  /// Defines a job, creates a missing side and binds the folder to the cluster. Copies no files.
  ///
  /// @param name empty to derive one from the folder's name
  /// @param every the interval between passes; empty to watch for changes
  /// @throws IllegalArgumentException unless the name [is valid][Job#isValidName]
  /// @throws IOException if the name is in use, the folder overlaps that of another job, or the
  ///   folder cannot be bound
  public Job add(
      Optional<String> name,
      FolderSettings settings,
      ClusterSelection selection,
      Optional<Duration> every)
      throws IOException {
    if (name.isPresent() && !Job.isValidName(name.get())) {
      throw new IllegalArgumentException("'" + name.get() + "' is not a valid job name");
    }
    try (var _ = store.lockDefinitions()) {
      requireSeparate(settings.folder());
      Job job =
          new Job(
              name.orElseGet(() -> defaultName(settings.folder())),
              UUID.randomUUID().toString(),
              settings,
              selection,
              every,
              false);
      if (store.contains(job.name())) {
        throw new IOException("a job named " + job.name() + " already exists");
      }
      bind(job);
      store.deleteHistory(job.name());
      store.write(job);
      return job;
    }
  }

  private void requireSeparate(Path folder) throws IOException {
    Path real = ProtectedPaths.realPath(folder);
    for (Job job : store.list(output::error)) {
      Path other = ProtectedPaths.realPath(job.settings().folder());
      if (other.equals(real)) {
        throw new IOException(folder + " is already synchronized by job " + job.name());
      }
      if (other.startsWith(real) || real.startsWith(other)) {
        throw new IOException(folder + " overlaps " + other + ", the folder of job " + job.name());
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
    for (int i = 2; store.contains(candidate); i++) {
      candidate = base + "-" + i;
    }
    return candidate;
  }

  private void bind(Job job) throws IOException {
    SyncListener notices =
        new SyncListener() {
          @Override
          public void notice(String message) {
            output.note(message);
          }
        };
    try (Skerry client = Skerry.connect(job.selection().config(user));
        FolderSync folder = FolderSync.open(client, job.settings(), Set.of(), notices, user)) {
      folder.connect();
    }
  }

  /// Pauses or resumes a job, and returns its new definition. A paused job has stopped by then.
  ///
  /// @throws IOException if the job was removed, or does not stop within a minute
  public Job setPaused(Job job, boolean paused) throws IOException {
    try (var _ = store.lockDefinitions()) {
      Job changed = reread(job).withPaused(paused);
      store.write(changed);
      if (paused) {
        try (var _ = store.lockRun(changed.name())) {
          store.writeStatus(
              changed, store.status(changed).withState(SyncStatus.State.STARTING, ""));
        }
      }
      return changed;
    }
  }

  /// Removes a job with its status and log, and waits until it has stopped. Deletes no files in the
  /// folder. The cluster lists the job until [#removeReport].
  public void remove(Job job) throws IOException {
    try (var _ = store.lockDefinitions()) {
      store.delete(reread(job));
      store.deleteHistory(job.name());
    }
  }

  private Job reread(Job job) throws IOException {
    return store
        .read(job.name())
        .filter(current -> current.id().equals(job.id()))
        .orElseThrow(() -> new IOException("job " + job.name() + " was removed"));
  }

  /// Sends a job's recorded status to its cluster, which a running daemon also does by itself.
  public void report(Job job) throws IOException {
    new JobReporter(user, job).report(() -> store.status(job));
  }

  /// Removes the cluster's record of a job, if there is one.
  public void removeReport(Job job) throws IOException {
    new JobReporter(user, job).remove();
  }

  /// Returns the status that the daemon last recorded, or [SyncStatus#INITIAL].
  public SyncStatus status(Job job) {
    return store.status(job);
  }

  /// Returns a reader that is positioned at the start of a job's log.
  public JobLog.Cursor log(Job job) {
    return new JobLog.Cursor(store.log(job.name()));
  }
}
