package io.skerry.hadoop;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.AccessControlException;

/// Locates Hadoop trash directories. Renames cannot cross namespaces, so each namespace has its
/// own, `/NAMESPACE/.Trash/USER`. A file system rooted inside one namespace uses Hadoop's default
/// in the home directory.
final class TrashRoots {
  private final SkerryFileSystem owner;
  private final ClusterPaths paths;
  private final String user;

  TrashRoots(SkerryFileSystem owner, ClusterPaths paths, String user) {
    this.owner = owner;
    this.paths = paths;
    this.user = user;
  }

  boolean isPerNamespace() {
    return paths.isClusterRooted();
  }

  /// @param path a cluster path
  Path of(String path) {
    Path namespace = new Path("/" + ClusterPaths.namespace(path));
    return owner.makeQualified(new Path(new Path(namespace, FileSystem.TRASH_PREFIX), user));
  }

  /// Returns the trash roots that exist.
  List<FileStatus> existing(boolean allUsers) throws IOException {
    List<FileStatus> roots = new ArrayList<>();
    for (FileStatus namespace : owner.listStatus(new Path("/"))) {
      for (FileStatus root : entries(new Path(namespace.getPath(), FileSystem.TRASH_PREFIX))) {
        if (root.isDirectory() && (allUsers || root.getPath().getName().equals(user))) {
          roots.add(root);
        }
      }
    }
    return roots;
  }

  private List<FileStatus> entries(Path trash) throws IOException {
    try {
      return List.of(owner.listStatus(trash));
    } catch (FileNotFoundException | AccessControlException e) {
      return List.of();
    }
  }
}
