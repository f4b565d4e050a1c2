package io.skerry.hadoop;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathIOException;

/// Converts between Hadoop paths and cluster paths. The Hadoop root maps to a configurable cluster
/// directory, by default the cluster root that contains the namespaces.
final class ClusterPaths {
  private final URI uri;

  /// The root without a trailing slash; empty for "/".
  private final String root;

  /// @param uri the file system's scheme and authority
  /// @param root absolute cluster path
  ClusterPaths(URI uri, String root) {
    if (!root.startsWith("/")) {
      throw new IllegalArgumentException("\"" + root + "\" is not an absolute path");
    }
    this.uri = uri;
    this.root = root.replaceFirst("/+$", "");
  }

  /// @param path an absolute path in this file system
  String toClusterPath(Path path) {
    String hadoopPath = path.toUri().getPath();
    return hadoopPath.equals("/") || hadoopPath.isEmpty() ? slashIfEmpty(root) : root + hadoopPath;
  }

  /// Returns whether a cluster path is the root of this file system.
  boolean isRoot(String clusterPath) {
    return clusterPath.equals(slashIfEmpty(root));
  }

  /// Returns whether this file system's root is the cluster root, whose entries are namespaces.
  boolean isClusterRooted() {
    return root.isEmpty();
  }

  /// Returns the namespace of a cluster path; empty for "/".
  static String namespace(String clusterPath) {
    int end = clusterPath.indexOf('/', 1);
    return clusterPath.substring(1, end < 0 ? clusterPath.length() : end);
  }

  /// Returns whether a cluster path is the root of a namespace.
  static boolean isNamespace(String clusterPath) {
    return clusterPath.length() > 1 && clusterPath.indexOf('/', 1) < 0;
  }

  /// Converts a cluster path to a Hadoop path. Built from components, because names may contain URI
  /// syntax.
  ///
  /// @throws PathIOException if the path is outside the root
  Path toHadoopPath(String clusterPath) throws IOException {
    if (clusterPath.equals(root)) {
      return new Path(uri.getScheme(), uri.getAuthority(), "/");
    }
    if (!clusterPath.startsWith(root + '/')) {
      throw new PathIOException(clusterPath, "is outside of " + uri + ", whose root is " + root);
    }
    return new Path(uri.getScheme(), uri.getAuthority(), clusterPath.substring(root.length()));
  }

  /// Like {@link #toHadoopPath} for a normalized path returned by the cluster. Skips Hadoop's
  /// normalization, which would dominate the cost of a listing.
  Path fromNormalized(String clusterPath) throws IOException {
    if (!clusterPath.startsWith(root) || !clusterPath.startsWith("/", root.length())) {
      return toHadoopPath(clusterPath);
    }
    try {
      String hadoopPath = clusterPath.substring(root.length());
      return new Path(uri.resolve(new URI(null, null, hadoopPath, null, null)));
    } catch (URISyntaxException e) {
      throw new PathIOException(clusterPath, e);
    }
  }

  /// Like {@link #fromNormalized} for a sibling of an already converted path, parsing only the
  /// final name.
  Path sibling(Path other, String clusterPath, String name) throws IOException {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c > 'z' || !(Character.isLetterOrDigit(c) || "-._=".indexOf(c) >= 0)) {
        return fromNormalized(clusterPath); // the name may need escaping
      }
    }
    return new Path(other.toUri().resolve(name));
  }

  /// Fast equivalent of `makeQualified` for normalized absolute paths; returns empty for others.
  Optional<Path> tryQualify(Path path) {
    URI pathUri = path.toUri();
    boolean plain =
        pathUri.toString().equals(pathUri.getRawPath())
            && path.isUriPathAbsolute()
            && !pathUri.getRawPath().endsWith("/");
    return plain ? Optional.of(new Path(uri.resolve(pathUri))) : Optional.empty();
  }

  /// Converts a symbolic link target to the text stored in the link. Relative targets stay
  /// relative.
  ///
  /// @throws PathIOException if the target is in another file system
  String linkText(Path target) throws IOException {
    URI targetUri = target.toUri();
    boolean foreign =
        (targetUri.getScheme() != null && !targetUri.getScheme().equals(uri.getScheme()))
            || (targetUri.getAuthority() != null
                && !targetUri.getAuthority().equals(uri.getAuthority()));
    if (foreign) {
      throw new PathIOException(target.toString(), "a symbolic link cannot point outside " + uri);
    }
    return target.isUriPathAbsolute() ? toClusterPath(target) : targetUri.getPath();
  }

  private static String slashIfEmpty(String path) {
    return path.isEmpty() ? "/" : path;
  }
}
