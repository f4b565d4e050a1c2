package io.skerry.cli.transfer;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Expands `*` and `?` in the last component of a local path, which the shells of Windows leave to
/// each program. No name there can contain these characters.
final class Wildcards {
  private Wildcards() {}

  /// Returns the matching paths in order, or the argument itself if it has no wildcard.
  ///
  /// @throws CommandException if nothing matches
  static List<String> expand(CommandContext context, String argument) throws IOException {
    String pattern = argument.replaceFirst("(?s).*[/\\\\:]", "");
    if (!pattern.contains("*") && !pattern.contains("?")) {
      return List.of(argument);
    }
    String parent = argument.substring(0, argument.length() - pattern.length());
    Path directory = context.localPath(parent + ".");
    // As in cmd.exe, *.* also matches names without a dot.
    String glob = pattern.equals("*.*") ? "*" : pattern.replaceAll("[\\[{]", "\\\\$0");
    List<String> paths = new ArrayList<>();
    try (var entries = Files.newDirectoryStream(directory, glob)) {
      entries.forEach(entry -> paths.add((parent.isEmpty() ? "./" : parent) + entry.getFileName()));
    }
    if (paths.isEmpty()) {
      throw CommandException.of(argument + ": No such file or directory");
    }
    return paths.stream().sorted().toList();
  }
}
