package io.skerry.hadoop;

import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.SpaceStatus;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.DirectoryQuotaStatus;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.Role;
import java.io.IOException;
import java.util.Optional;
import org.apache.hadoop.fs.FsStatus;
import org.apache.hadoop.fs.QuotaUsage;
import org.apache.hadoop.security.AccessControlException;

/// Reports raw storage capacity, and reads and sets quotas.
final class SpaceUsage {
  private SpaceUsage() {}

  /// Returns the raw capacity of the storage nodes that serve the path's namespace, or of all live
  /// storage nodes for "/".
  static FsStatus of(Connection connection, String path) throws IOException {
    String namespace = ClusterPaths.namespace(path);
    if (!namespace.isEmpty()) {
      SpaceStatus space = HadoopExceptions.call(() -> connection.files().space(namespace));
      return status(space.capacityBytes(), space.freeBytes());
    }
    ClusterDescription cluster = HadoopExceptions.call(() -> connection.admin().describe());
    long capacity = 0;
    long free = 0;
    for (ClusterDescription.Node node : cluster.nodes()) {
      if (node.role() == Role.STORAGE && node.isUp()) {
        capacity += node.capacityBytes();
        free += node.freeBytes();
      }
    }
    return status(capacity, free);
  }

  /// Returns the usage and limits of a namespace or a directory with a quota; empty for other
  /// paths. As in HDFS, space includes all replicas.
  static Optional<QuotaUsage> usage(Connection connection, String path) throws IOException {
    String namespace = ClusterPaths.namespace(path);
    if (namespace.isEmpty()) {
      return Optional.empty();
    }
    int replicas = HadoopExceptions.call(() -> connection.replicas(namespace));
    return HadoopExceptions.call(() -> findQuota(connection.files(), path))
        .map(it ->
            new QuotaUsage.Builder()
                .fileAndDirectoryCount(it.inodes())
                .spaceConsumed(it.contentBytes() * replicas)
                .quota(toHadoopQuota(it.quotaInodes()))
                .spaceQuota(toHadoopQuota(it.quotaBytes() * replicas))
                .build());
  }

  private static Optional<DirectoryQuotaStatus> findQuota(FileSystem files, String path)
      throws IOException {
    long inode = files.stat(path, LinkPolicy.FOLLOW).inode();
    if (!ClusterPaths.isNamespace(path)) {
      return files.quotas().lookup(path).filter(nearest -> nearest.inode() == inode);
    }
    SpaceStatus namespaceSpace = files.space(ClusterPaths.namespace(path));
    return Optional.of(
        new DirectoryQuotaStatus(
            path,
            inode,
            namespaceSpace.contentBytes(),
            namespaceSpace.inodes(),
            namespaceSpace.quotaBytes(),
            namespaceSpace.quotaInodes(),
            /* scanning= */ false));
  }

  /// Sets the quotas of a namespace or directory. As in HDFS, -1 clears a quota and
  /// `Long.MAX_VALUE` leaves it unchanged.
  static void setQuota(Connection connection, String path, long inodeQuota, long spaceQuota)
      throws IOException {
    String namespace = ClusterPaths.namespace(path);
    if (namespace.isEmpty()) {
      throw new IOException("/: quotas can be set only on namespaces and their directories");
    }
    HadoopExceptions.run(() -> {
      Optional<DirectoryQuotaStatus> current = findQuota(connection.files(), path);
      long inodes = fromHadoopQuota(inodeQuota, 1, current.map(DirectoryQuotaStatus::quotaInodes));
      long bytes =
          fromHadoopQuota(
              spaceQuota,
              connection.replicas(namespace),
              current.map(DirectoryQuotaStatus::quotaBytes));
      if (ClusterPaths.isNamespace(path)) {
        if (connection.isImpersonating()) {
          // The call would have the service's permissions.
          throw new AccessControlException(path + ": a proxy user cannot set a namespace's quota");
        }
        connection
            .admin()
            .updateNamespace(
                namespace,
                NamespaceSettings.of(NamespaceSetting.QUOTA_BYTES, bytes)
                    .with(NamespaceSetting.QUOTA_INODES, inodes));
      } else {
        connection.files().quotas().set(path, bytes, inodes);
      }
    });
  }

  private static long fromHadoopQuota(long quota, int replicas, Optional<Long> current) {
    if (quota == Long.MAX_VALUE) {
      return current.orElse(0L);
    }
    if (quota != -1 && quota < replicas) {
      throw new IllegalArgumentException(
          "quota must be at least " + replicas + ", or -1 to clear it, but is " + quota);
    }
    return quota == -1 ? 0 : quota / replicas;
  }

  /// Hadoop represents "no limit" as -1, Skerry as 0.
  private static long toHadoopQuota(long quota) {
    return quota == 0 ? -1 : quota;
  }

  private static FsStatus status(long capacity, long free) {
    return new FsStatus(capacity, capacity - free, free);
  }
}
