package io.skerry.hadoop;

import io.skerry.client.FileStatus;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;

/// Makes statuses of Hadoop out of those of the library.
final class FileStatusMapper {
  private final Connection connection;
  private final ClusterPaths paths;
  private final long blockBytes;

  FileStatusMapper(Connection connection, ClusterPaths paths, long blockBytes) {
    this.connection = connection;
    this.paths = paths;
    this.blockBytes = blockBytes;
  }

  /// The status of something under the path that it was asked for by.
  SkerryFileStatus of(FileStatus status, Path path) throws IOException {
    int replicas =
        HadoopExceptions.finding(() -> connection.replicas(ClusterPaths.namespace(status.path())));
    return new SkerryFileStatus(
        status, path, target(status), new SkerryFileStatus.Storage(replicas, blockBytes));
  }

  SkerryFileStatus of(FileStatus status) throws IOException {
    return of(status, paths.given(status.path()));
  }

  /// Those of the entries of one directory.
  org.apache.hadoop.fs.FileStatus[] ofAll(List<FileStatus> entries) throws IOException {
    var shown = new org.apache.hadoop.fs.FileStatus[entries.size()];
    for (int i = 0; i < shown.length; i++) {
      FileStatus entry = entries.get(i);
      shown[i] =
          i == 0
              ? of(entry)
              : of(entry, paths.sibling(shown[0].getPath(), entry.path(), entry.name()));
    }
    return shown;
  }

  /// What a symbolic link leads to, as a path of this file system. A relative target stays so.
  Optional<Path> target(FileStatus status) {
    if (status.linkTarget().isEmpty()) {
      return Optional.empty();
    }
    String target = status.linkTarget().get();
    try {
      return Optional.of(target.startsWith("/") ? paths.inHadoop(target) : relative(target));
    } catch (IOException e) {
      // It leads out of this file system; the service follows it nevertheless.
      return Optional.of(new Path(target));
    }
  }

  private static Path relative(String target) {
    // Of parts: a colon in it would be taken for the end of a scheme.
    return new Path(/* scheme= */ null, /* authority= */ null, target);
  }
}
