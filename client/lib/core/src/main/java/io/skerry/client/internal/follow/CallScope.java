package io.skerry.client.internal.follow;

import io.skerry.client.FileStatus;
import io.skerry.client.ShareStatus;
import io.skerry.client.TrashedFile;
import io.skerry.client.spi.ChangeLog;
import java.util.List;

/// Derives the namespace of an API call from its first argument.
final class CallScope {

  private CallScope() {}

  /// Returns the namespace, or the empty string for the root or an empty list.
  static String of(Object argument) {
    if (argument instanceof String path) {
      return ofPath(path);
    } else if (argument instanceof List<?> list) {
      return list.isEmpty() ? "" : of(list.get(0));
    } else if (argument instanceof FileStatus status) {
      return ofPath(status.path());
    } else if (argument instanceof TrashedFile file) {
      return file.namespace();
    }
    return argument instanceof ShareStatus share ? share.namespace() : "";
  }

  /// @param path a path, which may be pinned, or the name of a namespace
  static String ofPath(String path) {
    int start = 0;
    while (path.startsWith("/", start) || path.startsWith("./", start)) {
      start++;
    }
    int end = start;
    while (end < path.length() && path.charAt(end) != '/' && path.charAt(end) != 0) {
      end++;
    }
    return path.substring(start, end);
  }

  /// Returns whether an argument has an ID that only the cluster that issued it understands.
  static boolean isBoundToCluster(Object argument) {
    return argument instanceof TrashedFile
        || argument instanceof ShareStatus
        || argument instanceof ChangeLog.Step
        || (argument instanceof String path && path.indexOf(0) >= 0)
        || (argument instanceof List<?> list
            && list.stream().anyMatch(CallScope::isBoundToCluster));
  }
}
