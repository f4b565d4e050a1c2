package io.skerry.hadoop;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.TreeUsage;
import java.io.IOException;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.security.AccessControlException;

/// Builds a `ContentSummary` from server-side usage totals. Symbolic links in the tree are not
/// followed; each counts as a file with the length of its target path.
final class TreeSummary {
  private final FileSystem files;
  private final Connection connection;
  private long bytes;
  private long space;
  private long fileCount;
  private long directoryCount;

  TreeSummary(Connection connection) {
    this.files = connection.files();
    this.connection = connection;
  }

  ContentSummary of(String path) throws IOException {
    FileStatus root = HadoopExceptions.call(() -> files.stat(path, LinkPolicy.FOLLOW));
    if (ClusterPaths.namespace(root.path()).isEmpty()) {
      directoryCount++;
      for (FileStatus namespace : HadoopExceptions.call(() -> files.list(root.path()))) {
        count(namespace.path());
      }
    } else {
      count(root.path());
    }
    ContentSummary.Builder summary =
        new ContentSummary.Builder()
            .length(bytes)
            .spaceConsumed(space)
            .fileCount(fileCount)
            .directoryCount(directoryCount);
    if (root.isDirectory()) {
      SpaceUsage.usage(connection, path)
          .ifPresent(limits -> summary.quota(limits.getQuota()).spaceQuota(limits.getSpaceQuota()));
    }
    return summary.build();
  }

  private void count(String tree) throws IOException {
    TreeUsage sum = HadoopExceptions.call(() -> files.usage(tree, LinkPolicy.FOLLOW));
    if (sum.inaccessible() > 0) {
      throw new AccessControlException(
          tree
              + ": "
              + sum.inaccessible()
              + " directories in this tree are not readable by the caller");
    }
    bytes += sum.bytes();
    space +=
        sum.bytes()
            * HadoopExceptions.call(() -> connection.replicas(ClusterPaths.namespace(tree)));
    fileCount += sum.files();
    directoryCount += sum.directories();
  }
}
