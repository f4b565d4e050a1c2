package io.skerry.client.nio;

import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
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

  private final SkerryFileSystem fileSystem;

  RealPath(SkerryFileSystem fileSystem) {
    this.fileSystem = fileSystem;
  }

  /// Returns the path of an existing file without symbolic links, "." or "..".
  ///
  /// @param last whether to follow a symbolic link in the final component
  SkerryPath resolve(SkerryPath path, LinkPolicy last) throws IOException {
    return SkerryPath.parse(fileSystem, walk(path, path.toAbsolutePath().names(), last));
  }

  /// Returns an equivalent path without "..". Only components before the last ".." are looked up.
  String withoutUps(SkerryPath path) throws IOException {
    List<String> names = path.names();
    int after = names.lastIndexOf("..") + 1;
    String start = walk(path, names.subList(0, after), LinkPolicy.FOLLOW);
    String rest = String.join("/", names.subList(after, names.size()));
    return start.equals("/") || rest.isEmpty() ? start + rest : start + '/' + rest;
  }

  private String walk(SkerryPath given, List<String> names, LinkPolicy last) throws IOException {
    Deque<String> rest = new ArrayDeque<>(names);
    List<String> real = new ArrayList<>();
    int links = 0;
    while (!rest.isEmpty()) {
      String name = rest.remove();
      if (name.equals("..")) {
        real.subList(Math.max(0, real.size() - 1), real.size()).clear();
      } else if (!name.equals(".")) {
        real.add(name);
        FileStatus found = stat(given, real);
        boolean follow = !rest.isEmpty() || last == LinkPolicy.FOLLOW;
        if (found.isSymbolicLink() && follow) {
          if (++links > MAX_LINKS) {
            throw NioExceptions.of(ErrorCode.SYMBOLIC_LINK_LOOP, given);
          }
          real.remove(real.size() - 1);
          expand(found.linkTarget().orElseThrow(), real, rest);
        } else if (!rest.isEmpty() && !found.isDirectory()) {
          throw NioExceptions.of(ErrorCode.NOT_A_DIRECTORY, given);
        }
      }
    }
    return '/' + String.join("/", real);
  }

  private static void expand(String target, List<String> real, Deque<String> rest) {
    if (target.startsWith("/")) {
      real.clear();
    }
    String[] parts = target.split("/", -1);
    for (int i = parts.length - 1; i >= 0; i--) {
      if (!parts[i].isEmpty()) {
        rest.addFirst(parts[i]);
      }
    }
  }

  private FileStatus stat(SkerryPath given, List<String> names) throws IOException {
    try {
      return fileSystem.files().stat('/' + String.join("/", names), LinkPolicy.KEEP);
    } catch (SkerryException e) {
      throw NioExceptions.of(e, given);
    }
  }
}
