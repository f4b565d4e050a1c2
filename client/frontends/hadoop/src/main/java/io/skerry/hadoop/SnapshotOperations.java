package io.skerry.hadoop;

import io.skerry.client.Snapshots;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathIOException;
import org.jspecify.annotations.Nullable;

/// Implements Hadoop's snapshot calls. The snapshottable directories are the namespace roots.
record SnapshotOperations(Snapshots snapshots, ClusterPaths paths) {
  /// The format of HDFS.
  private static final DateTimeFormatter DEFAULT_NAME =
      DateTimeFormatter.ofPattern("'s'yyyyMMdd-HHmmss.SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

  Path create(String directory, @Nullable String name) throws IOException {
    String chosen = name == null || name.isEmpty() ? DEFAULT_NAME.format(Instant.now()) : name;
    return paths.toHadoopPath(
        HadoopExceptions.call(() -> snapshots.create(namespace(directory), chosen)).path());
  }

  void rename(String directory, String name, String newName) throws IOException {
    HadoopExceptions.run(() -> snapshots.rename(namespace(directory), name, newName));
  }

  void delete(String directory, String name) throws IOException {
    HadoopExceptions.run(() -> snapshots.delete(namespace(directory), name));
  }

  private static String namespace(String directory) throws PathIOException {
    if (!ClusterPaths.isNamespace(directory)) {
      throw new PathIOException(directory, "is not snapshottable; use the root of a namespace");
    }
    return ClusterPaths.namespace(directory);
  }
}
