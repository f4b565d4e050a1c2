package io.skerry.hadoop;

import io.skerry.client.FileStatus;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;

/// Converts client library file statuses to Hadoop's.
final class FileStatusMapper {
  private final Connection connection;
  private final ClusterPaths paths;
  private final long blockBytes;

  FileStatusMapper(Connection connection, ClusterPaths paths, long blockBytes) {
    this.connection = connection;
    this.paths = paths;
    this.blockBytes = blockBytes;
  }

  /// Converts a status, reporting it under the path that the caller requested.
  SkerryFileStatus of(FileStatus status, Path path) throws IOException {
    int replicas =
        HadoopExceptions.call(() -> connection.replicas(ClusterPaths.namespace(status.path())));
    return new SkerryFileStatus(
        status, path, target(status), new SkerryFileStatus.Storage(replicas, blockBytes));
  }

  SkerryFileStatus of(FileStatus status) throws IOException {
    return of(status, paths.fromNormalized(status.path()));
  }

  /// Converts the entries of a single directory.
  org.apache.hadoop.fs.FileStatus[] ofAll(List<FileStatus> entries) throws IOException {
    var statuses = new org.apache.hadoop.fs.FileStatus[entries.size()];
    for (int i = 0; i < statuses.length; i++) {
      FileStatus entry = entries.get(i);
      statuses[i] =
          i == 0
              ? of(entry)
              : of(entry, paths.sibling(statuses[0].getPath(), entry.path(), entry.name()));
    }
    return statuses;
  }

  /// Returns a symbolic link's target as a Hadoop path. Relative targets stay relative.
  Optional<Path> target(FileStatus status) {
    if (status.linkTarget().isEmpty()) {
      return Optional.empty();
    }
    String target = status.linkTarget().get();
    try {
      return Optional.of(target.startsWith("/") ? paths.toHadoopPath(target) : relative(target));
    } catch (IOException e) {
      // The target is outside this file system's root, but the metadata service still follows it.
      return Optional.of(new Path(target));
    }
  }

  private static Path relative(String target) {
    // Build from components; otherwise a colon would be parsed as a scheme delimiter.
    return new Path(/* scheme= */ null, /* authority= */ null, target);
  }
}
