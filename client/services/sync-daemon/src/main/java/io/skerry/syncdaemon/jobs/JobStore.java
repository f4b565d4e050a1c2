package io.skerry.syncdaemon.jobs;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.spi.FailureText;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.files.PrivateFiles;
import io.skerry.sync.SyncStatus;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The files through which the commands and the daemon of one user communicate. Commands write the
/// definitions in `jobs`; the daemon writes status files and logs in `run`. Thread-safe.
///
/// The daemon acts for a job only under one of its locks, after checking that the definition is
/// current. A command that changes a definition and then gets the lock has therefore taken effect.
record JobStore(Path root) {
  private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(1);

  static JobStore of(ProcessEnvironment user) {
    return new JobStore(user.stateDirectory().resolve("sync"));
  }

  Path definitions() {
    return root.resolve("jobs");
  }

  private Path file(String name, String suffix) {
    return root.resolve("run").resolve(name + suffix);
  }

  void createDirectories() throws IOException {
    PrivateFiles.createDirectories(definitions());
    PrivateFiles.createDirectories(root.resolve("run"));
  }

  private Closeable lock(Path file, Duration timeout, String busyMessage) throws IOException {
    createDirectories();
    return new LockFile(file).acquire(timeout, busyMessage);
  }

  /// Waits briefly, because [#isDaemonRunning] also takes the lock.
  Closeable lockDaemon() throws IOException {
    return lock(
        root.resolve("daemon.lock"),
        Duration.ofMillis(500),
        "a sync daemon is already running for " + root);
  }

  /// The daemon stops when this file appears. Windows has no signal for that.
  Path stopRequest() {
    return root.resolve("daemon.stop");
  }

  /// Returns what [#writeAnnounced] has stored; nothing if it is unreadable.
  Set<String> announced() {
    try {
      return load(root.resolve("notified")).stringPropertyNames();
    } catch (IOException | IllegalArgumentException e) {
      return Set.of();
    }
  }

  /// Stores the conditions of which the user has been notified.
  void writeAnnounced(Set<String> conditions) throws IOException {
    Properties values = new Properties();
    conditions.forEach(condition -> values.setProperty(condition, ""));
    DurableFiles.replaceWithoutSync(root.resolve("notified"), text(values), FileProtection.PRIVATE);
  }

  boolean isDaemonRunning() throws IOException {
    return new LockFile(root.resolve("daemon.lock")).isHeld();
  }

  /// Must be held to change definitions.
  Closeable lockDefinitions() throws IOException {
    return lock(root.resolve("jobs.lock"), LOCK_TIMEOUT, "another command is changing the jobs");
  }

  /// Must be held to run a job and to write its status.
  Closeable lockRun(String name) throws IOException {
    return lock(
        file(name, ".run-lock"),
        LOCK_TIMEOUT,
        name + " has not stopped yet; check the sync daemon");
  }

  /// Must be held to change the cluster's record of a job.
  Closeable lockReport(String name) throws IOException {
    return lock(file(name, ".report-lock"), LOCK_TIMEOUT, "another report is in progress");
  }

  boolean contains(String name) {
    return Job.isValidName(name) && Files.exists(definitions().resolve(name));
  }

  boolean isCurrent(Job job) throws IOException {
    return read(job.name()).equals(Optional.of(job));
  }

  /// Returns the jobs in name order, and passes a message for each unreadable one to `errors`.
  List<Job> list(Consumer<String> errors) throws IOException {
    List<Job> jobs = new ArrayList<>();
    try (Stream<Path> files = Files.list(definitions())) {
      for (String name :
          files
              .map(file -> String.valueOf(file.getFileName()))
              .filter(Job::isValidName)
              .sorted()
              .toList()) {
        try {
          read(name).ifPresent(jobs::add);
        } catch (IOException e) {
          errors.accept(FailureText.describe(e));
        }
      }
    } catch (NoSuchFileException e) {
      // No job has been added yet.
    }
    return jobs;
  }

  Optional<Job> read(String name) throws IOException {
    Path file = definitions().resolve(name);
    try {
      return Optional.of(Job.fromProperties(name, load(file)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      throw new IOException(
          file + ": " + e.getMessage() + "; delete this file and add the job again", e);
    }
  }

  void write(Job job) throws IOException {
    DurableFiles.replace(
        definitions().resolve(job.name()), text(job.toProperties()), FileProtection.PRIVATE);
  }

  void delete(Job job) throws IOException {
    Files.delete(definitions().resolve(job.name()));
    DurableFiles.sync(definitions());
  }

  /// Waits until no job of this name runs, then deletes its status and log.
  void deleteHistory(String name) throws IOException {
    try (var _ = lockRun(name)) {
      Files.deleteIfExists(file(name, ".status"));
      log(name).delete();
    }
  }

  JobLog log(String name) {
    return new JobLog(file(name, ".log"), file(name, ".log-previous"));
  }

  /// Returns the last recorded status. A power failure may lose it.
  SyncStatus status(Job job) {
    try {
      Properties values = load(file(job.name(), ".status"));
      return new SyncStatus(
          SyncStatus.State.valueOf(values.getProperty("state", "")),
          Optional.ofNullable(values.getProperty("lastSuccess")).map(Instant::parse),
          Long.parseLong(values.getProperty("pendingFiles", "")),
          Long.parseLong(values.getProperty("pendingBytes", "")),
          Long.parseLong(values.getProperty("errors", "")),
          Long.parseLong(values.getProperty("conflicts", "")),
          values.getProperty("message", ""));
    } catch (IOException | IllegalArgumentException | DateTimeException e) {
      return SyncStatus.INITIAL;
    }
  }

  void writeStatus(Job job, SyncStatus status) throws IOException {
    Properties values = new Properties();
    values.setProperty("state", status.state().name());
    status.lastSuccess().ifPresent(time -> values.setProperty("lastSuccess", time.toString()));
    values.setProperty("pendingFiles", Long.toString(status.pendingFiles()));
    values.setProperty("pendingBytes", Long.toString(status.pendingBytes()));
    values.setProperty("errors", Long.toString(status.errors()));
    values.setProperty("conflicts", Long.toString(status.conflicts()));
    values.setProperty("message", status.message());
    DurableFiles.replaceWithoutSync(
        file(job.name(), ".status"), text(values), FileProtection.PRIVATE);
  }

  private static Properties load(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      Properties values = new Properties();
      values.load(in);
      return values;
    }
  }

  /// Returns ASCII, with other characters escaped.
  private static String text(Properties values) throws IOException {
    var out = new ByteArrayOutputStream();
    values.store(out, null);
    return out.toString(StandardCharsets.US_ASCII);
  }
}
