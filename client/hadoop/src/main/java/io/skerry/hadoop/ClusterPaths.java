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
  String inCluster(Path path) {
    String own = path.toUri().getPath();
    return own.equals("/") || own.isEmpty() ? orTop(root) : root + own;
  }

  /// Returns whether a cluster path is the root of this file system.
  boolean isRoot(String inCluster) {
    return inCluster.equals(orTop(root));
  }

  /// Returns whether this file system's root is the cluster root, whose entries are namespaces.
  boolean holdsNamespaces() {
    return root.isEmpty();
  }

  /// Returns the namespace of a cluster path; empty for "/".
  static String namespace(String inCluster) {
    int end = inCluster.indexOf('/', 1);
    return inCluster.substring(1, end < 0 ? inCluster.length() : end);
  }

  /// Returns whether a cluster path is the root of a namespace.
  static boolean isNamespace(String inCluster) {
    return inCluster.length() > 1 && inCluster.indexOf('/', 1) < 0;
  }

  /// Converts a cluster path to a Hadoop path. Built from components, because names may contain URI
  /// syntax.
  ///
  /// @throws PathIOException if the path is outside the root
  Path inHadoop(String inCluster) throws IOException {
    if (inCluster.equals(root)) {
      return new Path(uri.getScheme(), uri.getAuthority(), "/");
    }
    if (!inCluster.startsWith(root + '/')) {
      throw new PathIOException(inCluster, "is outside of " + uri + ", whose root is " + root);
    }
    return new Path(uri.getScheme(), uri.getAuthority(), inCluster.substring(root.length()));
  }

  /// Like {@link #toHadoopPath} for a normalized path returned by the cluster. Skips Hadoop's
  /// normalization, which would dominate the cost of a listing.
  Path given(String inCluster) throws IOException {
    if (!inCluster.startsWith(root) || !inCluster.startsWith("/", root.length())) {
      return inHadoop(inCluster);
    }
    try {
      String own = inCluster.substring(root.length());
      return new Path(uri.resolve(new URI(null, null, own, null, null)));
    } catch (URISyntaxException e) {
      throw new PathIOException(inCluster, e);
    }
  }

  /// Like {@link #fromNormalized} for a sibling of an already converted path, parsing only the
  /// final name.
  Path sibling(Path other, String inCluster, String name) throws IOException {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c > 'z' || !(Character.isLetterOrDigit(c) || "-._=".indexOf(c) >= 0)) {
        return given(inCluster); // the name may need escaping
      }
    }
    return new Path(other.toUri().resolve(name));
  }

  /// Fast equivalent of `makeQualified` for normalized absolute paths; returns empty for others.
  Optional<Path> qualified(Path path) {
    URI own = path.toUri();
    boolean plain =
        own.toString().equals(own.getRawPath())
            && path.isUriPathAbsolute()
            && !own.getRawPath().endsWith("/");
    return plain ? Optional.of(new Path(uri.resolve(own))) : Optional.empty();
  }

  /// Converts a symbolic link target to the text stored in the link. Relative targets stay
  /// relative.
  ///
  /// @throws PathIOException if the target is in another file system
  String linkText(Path target) throws IOException {
    URI named = target.toUri();
    boolean elsewhere =
        (named.getScheme() != null && !named.getScheme().equals(uri.getScheme()))
            || (named.getAuthority() != null && !named.getAuthority().equals(uri.getAuthority()));
    if (elsewhere) {
      throw new PathIOException(target.toString(), "a symbolic link cannot point outside " + uri);
    }
    return target.isUriPathAbsolute() ? inCluster(target) : named.getPath();
  }

  private static String orTop(String path) {
    return path.isEmpty() ? "/" : path;
  }
}
