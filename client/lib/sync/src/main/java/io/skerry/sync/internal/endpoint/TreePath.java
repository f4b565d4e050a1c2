package io.skerry.sync.internal.endpoint;

import java.util.Arrays;
import java.util.Set;

/// Operations on paths relative to the root of an endpoint, such as `a/b`. The root is `""`.
public final class TreePath {
  /// The name of the directory that marks a synchronized folder. It is never synchronized, at any
  /// depth.
  public static final String STATE_DIRECTORY = ".skerry-sync";

  private TreePath() {}

  /// Returns the path of an entry in a directory.
  public static String child(String directory, String name) {
    return directory.isEmpty() ? name : directory + "/" + name;
  }

  /// Returns the containing directory; the root for the root itself.
  public static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }

  /// Returns the last component.
  public static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /// Returns whether `path` is `tree` or lies below it.
  public static boolean isWithin(String path, String tree) {
    return tree.isEmpty()
        || (path.startsWith(tree)
            && (path.length() == tree.length() || path.charAt(tree.length()) == '/'));
  }

  /// Returns whether `trees` contains `path` or one of its ancestors.
  public static boolean isWithinAny(String path, Set<String> trees) {
    for (String at = path; !at.isEmpty(); at = parent(at)) {
      if (trees.contains(at)) {
        return true;
      }
    }
    return trees.contains("");
  }

  /// Adds `path` and its ancestors below the root to a set that contains the ancestors of each
  /// element.
  public static void addWithAncestors(String path, Set<String> paths) {
    String at = path;
    while (!at.isEmpty() && paths.add(at)) {
      at = parent(at);
    }
  }

  /// Returns whether `name` is a single component that stays inside its directory.
  public static boolean isValidName(String name) {
    return !name.isEmpty()
        && !name.equals(".")
        && !name.equals("..")
        && name.indexOf('/') < 0
        && name.indexOf(0) < 0;
  }

  /// Returns whether `path` consists of one or more valid names.
  public static boolean isValid(String path) {
    return Arrays.stream(path.split("/", -1)).allMatch(TreePath::isValidName);
  }
}
