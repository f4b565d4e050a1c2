package io.skerry.cli.path;

import io.skerry.cli.config.Glob;
import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.TrashedFile;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Interprets the operands of the trash commands. They name deleted files, which the trash records
/// under paths without symbolic links.
final class TrashOperands {
  private TrashOperands() {}

  /// Returns the paths that an operand denotes, at least one. Patterns match deleted files.
  static List<RemotePath> expand(FileSystem files, RemotePath operand) throws IOException {
    RemotePath path = Operands.resolveEntry(files, operand);
    if (hasEntries(files, path)) {
      return List.of(path);
    }
    RemotePath existing = path.trailingSlash() || path.isNamespaceRoot() ? path : path.parent();
    while (existing.names().size() > 1
        && Operands.find(files, existing, LinkPolicy.FOLLOW).isEmpty()) {
      existing = existing.parent();
    }
    List<String> rest = path.names().subList(existing.names().size(), path.names().size());
    String directory = Operands.realPath(files, existing.path()) + '/';
    RemotePath literal =
        RemotePath.parse(directory + String.join("/", rest)).withTrailingSlash(false);
    if (rest.stream().noneMatch(Glob::isPattern)
        || files.exists(literal.path())
        || hasEntries(files, literal)) {
      return List.of(literal);
    }
    Set<String> matches =
        matches(files, directory, rest.stream().map(Glob::new).toList(), path.trailingSlash());
    return matches.isEmpty() ? List.of(literal) : matches.stream().map(RemotePath::parse).toList();
  }

  private static Set<String> matches(
      FileSystem files, String directory, List<Glob> globs, boolean directoriesOnly)
      throws IOException {
    Set<String> matches = new TreeSet<>();
    for (TrashedFile file : files.trash().list(directory)) {
      if (file.path().startsWith(directory)) {
        List<String> names = List.of(file.path().substring(directory.length()).split("/", -1));
        int depth = 0;
        while (depth < Math.min(names.size(), globs.size())
            && globs.get(depth).matchesVisible(names.get(depth))) {
          depth++;
        }
        if (depth == globs.size()
            && (!directoriesOnly || depth < names.size() || file.status().isDirectory())) {
          matches.add(directory + String.join("/", names.subList(0, depth)));
        }
      }
    }
    return matches;
  }

  private static boolean hasEntries(FileSystem files, RemotePath path) throws IOException {
    return files.trash().list(path.path()).iterator().hasNext();
  }
}
