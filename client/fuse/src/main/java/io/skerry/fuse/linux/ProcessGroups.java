package io.skerry.fuse.linux;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/// The supplementary groups of processes, which requests do not carry.
public final class ProcessGroups {
  /// A process chooses its name, which stands above. The kernel escapes a line feed in it, but no
  /// carriage return: nothing else may count as the end of a line.
  private static final String LABEL = "\nGroups:";

  private ProcessGroups() {}

  /// Of a process or thread as it is now; none of one that is not seen from here.
  public static List<Integer> of(int process) {
    if (process <= 0) {
      return List.of();
    }
    try {
      Path status = Path.of("/proc/" + process + "/status");
      return parse(Files.readString(status, StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      return List.of();
    }
  }

  /// @param status text of such a file
  static List<Integer> parse(String status) {
    int label = status.indexOf(LABEL);
    if (label < 0) {
      return List.of();
    }
    int from = label + LABEL.length();
    return Arrays.stream(status.substring(from, status.indexOf('\n', from)).strip().split(" "))
        .filter(word -> !word.isEmpty())
        .map(Long::parseLong)
        .filter(gid -> gid <= Integer.MAX_VALUE)
        .map(Long::intValue)
        .toList();
  }
}
