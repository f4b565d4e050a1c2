package io.skerry.client.nio;

import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// Resolves a path component by component, as the kernel does: ".." after a symbolic link refers to
/// the parent of the link's target. This costs one request per component, so it is used only for
/// `toRealPath` and for paths that contain "..".
final class RealPath {
  private static final int MAX_LINKS = 40;

  private RealPath() {}

  /// Returns the path of an existing file without symbolic links, "." or "..".
  ///
  /// @param last whether to follow a symbolic link in the final component
  static SkerryPath resolve(SkerryPath path, LinkPolicy last) throws IOException {
    return SkerryPath.parse(path.getFileSystem(), walk(path, path.toAbsolutePath().names(), last));
  }

  /// Returns an equivalent path without "..". Only components before the last ".." are looked up.
  static String resolveDotDot(SkerryPath path) throws IOException {
    List<String> names = path.names();
    int after = names.lastIndexOf("..") + 1;
    String start = walk(path, names.subList(0, after), LinkPolicy.FOLLOW);
    String remaining = String.join("/", names.subList(after, names.size()));
    return start.equals("/") || remaining.isEmpty() ? start + remaining : start + '/' + remaining;
  }

  private static String walk(SkerryPath original, List<String> names, LinkPolicy last)
      throws IOException {
    Deque<String> remaining = new ArrayDeque<>(names);
    List<String> resolved = new ArrayList<>();
    int links = 0;
    while (!remaining.isEmpty()) {
      String name = remaining.remove();
      if (name.equals("..")) {
        resolved.subList(Math.max(0, resolved.size() - 1), resolved.size()).clear();
      } else if (!name.equals(".")) {
        resolved.add(name);
        FileStatus status = stat(original, resolved);
        boolean follow = !remaining.isEmpty() || last == LinkPolicy.FOLLOW;
        if (status.isSymbolicLink() && follow) {
          if (++links > MAX_LINKS) {
            throw NioExceptions.of(ErrorCode.SYMBOLIC_LINK_LOOP, original);
          }
          resolved.remove(resolved.size() - 1);
          expand(status.linkTarget().orElseThrow(), resolved, remaining);
        } else if (!remaining.isEmpty() && !status.isDirectory()) {
          throw NioExceptions.of(ErrorCode.NOT_A_DIRECTORY, original);
        }
      }
    }
    return '/' + String.join("/", resolved);
  }

  private static void expand(String target, List<String> resolved, Deque<String> remaining) {
    if (target.startsWith("/")) {
      resolved.clear();
    }
    String[] parts = target.split("/", -1);
    for (int i = parts.length - 1; i >= 0; i--) {
      if (!parts[i].isEmpty()) {
        remaining.addFirst(parts[i]);
      }
    }
  }

  private static FileStatus stat(SkerryPath original, List<String> names) throws IOException {
    String clientPath = '/' + String.join("/", names);
    return NioExceptions.call(
        original, () -> original.files().stat(clientPath, LinkPolicy.NO_FOLLOW));
  }
}
