package io.skerry.mirror.service;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/// The result of a verification.
///
/// @param files number of files compared
/// @param bytes their total size
/// @param divergent number of paths that differ
/// @param paths the first of these, as `path: reason`
public record LinkVerification(long files, long bytes, long divergent, List<String> paths) {
  String format() {
    return files
        + "\n"
        + bytes
        + "\n"
        + divergent
        + paths.stream().map(path -> "\n" + path.replace('\n', '?')).collect(Collectors.joining());
  }

  public static LinkVerification parse(String text) throws IOException {
    List<String> lines = List.of(text.split("\n"));
    try {
      return new LinkVerification(
          Long.parseLong(lines.get(0)),
          Long.parseLong(lines.get(1)),
          Long.parseLong(lines.get(2)),
          lines.subList(3, lines.size()));
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      throw new IOException("the result of the verification is malformed", e);
    }
  }
}
