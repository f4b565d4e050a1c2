package io.skerry.syncdaemon.jobs;

import io.skerry.proto.types.OperatingSystem;
import io.skerry.proto.types.SyncJobStatus;
import io.skerry.sync.SyncStatus;
import io.skerry.sync.folder.FolderSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Properties;

/// The definition of a managed job.
///
/// @param name unique on this machine; used in file names and metric labels
/// @param id unique in the cluster
/// @param every the interval between passes; empty to watch for changes
public record Job(
    String name,
    String id,
    FolderSettings settings,
    ClusterSelection selection,
    Optional<Duration> every,
    boolean paused) {
  /// Returns whether a name has up to 48 letters, digits, `_`, `.` or `-`, and starts with neither
  /// of the last two. On Windows, it must not be a device name or end with a dot.
  public static boolean isValidName(String name) {
    return name.matches("[\\p{L}\\p{N}_][\\p{L}\\p{M}\\p{N}._-]{0,47}")
        && !(OperatingSystem.current() == OperatingSystem.WINDOWS
            && name.matches("(?i)(con|prn|aux|nul|com\\p{N}|lpt\\p{N})(\\..*)?|.*\\."));
  }

  /// Returns the status in the form that the cluster records.
  public SyncJobStatus toReport(SyncStatus status) {
    return new SyncJobStatus(
        id,
        name,
        SyncJobStatus.printable(settings.device()),
        SyncJobStatus.printable(settings.path()),
        paused ? SyncJobStatus.State.PAUSED : SyncJobStatus.State.valueOf(status.state().name()),
        status
            .lastSuccess()
            .map(time -> Duration.between(time, Instant.now()))
            .map(age -> age.isNegative() ? Duration.ZERO : age),
        every.filter(it -> it.compareTo(JobReporter.INTERVAL) > 0).orElse(JobReporter.INTERVAL),
        status.pendingFiles(),
        status.pendingBytes(),
        status.errors(),
        status.conflicts(),
        SyncJobStatus.printable(status.message()));
  }

  Job withPaused(boolean value) {
    return new Job(name, id, settings, selection, every, value);
  }

  Properties toProperties() {
    Properties values = settings.toProperties();
    values.setProperty("id", id);
    values.setProperty("paused", Boolean.toString(paused));
    values.setProperty("source", selection.source().toString());
    values.setProperty("identity", selection.identity());
    selection.cluster().ifPresent(value -> values.setProperty("cluster", value));
    selection.site().ifPresent(value -> values.setProperty("site", value));
    selection.timeoutSeconds().ifPresent(value -> values.setProperty("timeout", value.toString()));
    every.ifPresent(value -> values.setProperty("every", Long.toString(value.toSeconds())));
    return values;
  }

  /// @throws IllegalArgumentException if a value is missing or invalid
  static Job fromProperties(String name, Properties values) {
    return new Job(
        name,
        required(values, "id"),
        FolderSettings.fromProperties(values),
        new ClusterSelection(
            Path.of(required(values, "source")),
            optional(values, "cluster"),
            required(values, "identity"),
            optional(values, "site"),
            optional(values, "timeout").map(Integer::valueOf)),
        optional(values, "every").map(Long::valueOf).map(Duration::ofSeconds),
        Boolean.parseBoolean(required(values, "paused")));
  }

  private static Optional<String> optional(Properties values, String key) {
    return Optional.ofNullable(values.getProperty(key));
  }

  private static String required(Properties values, String key) {
    return optional(values, key)
        .orElseThrow(() -> new IllegalArgumentException("missing setting '" + key + "'"));
  }
}
