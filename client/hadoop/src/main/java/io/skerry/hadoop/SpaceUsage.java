package io.skerry.hadoop;

import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.SpaceStatus;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.DirectoryQuotaStatus;
import io.skerry.proto.types.NamespaceUpdate;
import java.io.IOException;
import java.util.Optional;
import org.apache.hadoop.fs.FsStatus;
import org.apache.hadoop.fs.QuotaUsage;

/// Room of the cluster, before replication, and what namespaces have of it.
final class SpaceUsage {
  private SpaceUsage() {}

  /// The room of the nodes that serve a namespace; of "/" that of all storage nodes.
  static FsStatus of(Connection connection, String path) throws IOException {
    String namespace = ClusterPaths.namespace(path);
    if (!namespace.isEmpty()) {
      SpaceStatus space = HadoopExceptions.finding(() -> connection.files().space(namespace));
      return status(space.capacityBytes(), space.freeBytes());
    }
    ClusterDescription cluster =
        HadoopExceptions.finding(() -> connection.skerry().cluster().describe());
    long capacity = 0;
    long free = 0;
    for (ClusterDescription.Node node : cluster.nodes()) {
      if (node.role().equals("storage") && node.state().equals("up")) {
        capacity += node.capacityBytes();
        free += node.freeBytes();
      }
    }
    return status(capacity, free);
  }

  /// What a namespace or a directory with a quota has and may have, as the service counts it; empty
  /// for anything else. Space is that of all copies, as HDFS has it.
  static Optional<QuotaUsage> usage(Connection connection, String path) throws IOException {
    String namespace = ClusterPaths.namespace(path);
    if (namespace.isEmpty()) {
      return Optional.empty();
    }
    int replicas = HadoopExceptions.finding(() -> connection.replicas(namespace));
    return HadoopExceptions.finding(() -> counted(connection.files(), path))
        .map(
            it ->
                new QuotaUsage.Builder()
                    .fileAndDirectoryCount(it.inodes())
                    .spaceConsumed(it.contentBytes() * replicas)
                    .quota(limit(it.quotaInodes()))
                    .spaceQuota(limit(it.quotaBytes() * replicas))
                    .build());
  }

  private static Optional<DirectoryQuotaStatus> counted(FileSystem files, String path)
      throws IOException {
    long inode = files.stat(path, LinkPolicy.FOLLOW).inode();
    if (!ClusterPaths.isNamespace(path)) {
      return files.quotas().find(path).filter(nearest -> nearest.inode() == inode);
    }
    SpaceStatus all = files.space(ClusterPaths.namespace(path));
    return Optional.of(
        new DirectoryQuotaStatus(
            path,
            inode,
            all.contentBytes(),
            all.inodes(),
            all.quotaBytes(),
            all.quotaInodes(),
            /* counting= */ false));
  }

  /// Limits a namespace or directory. As in HDFS, -1 lifts a limit and the largest number keeps it.
  static void setQuota(Connection connection, String path, long names, long space)
      throws IOException {
    String namespace = ClusterPaths.namespace(path);
    if (namespace.isEmpty()) {
      throw new IOException("/: quotas are for namespaces and the directories in them");
    }
    HadoopExceptions.doing(
        () -> {
          Optional<DirectoryQuotaStatus> now = counted(connection.files(), path);
          long inodes = wanted(names, 1, now.map(DirectoryQuotaStatus::quotaInodes));
          long bytes =
              wanted(
                  space, connection.replicas(namespace), now.map(DirectoryQuotaStatus::quotaBytes));
          if (ClusterPaths.isNamespace(path)) {
            connection
                .skerry()
                .cluster()
                .updateNamespace(
                    namespace,
                    NamespaceUpdate.builder().quotaBytes(bytes).quotaInodes(inodes).build());
          } else {
            connection.files().quotas().set(path, bytes, inodes);
          }
        });
  }

  private static long wanted(long quota, int replicas, Optional<Long> present) {
    if (quota == Long.MAX_VALUE) {
      return present.orElse(0L);
    }
    if (quota != -1 && quota < replicas) {
      throw new IllegalArgumentException(
          "a quota is " + replicas + " at least, or -1, not " + quota);
    }
    return quota == -1 ? 0 : quota / replicas;
  }

  /// Hadoop's sign for "no limit" is -1.
  private static long limit(long quota) {
    return quota == 0 ? -1 : quota;
  }

  private static FsStatus status(long capacity, long free) {
    return new FsStatus(capacity, capacity - free, free);
  }
}
