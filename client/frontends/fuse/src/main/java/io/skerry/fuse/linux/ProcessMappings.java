package io.skerry.fuse.linux;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Reads the memory mappings of a process, about which FUSE reports nothing.
public final class ProcessMappings {
  private ProcessMappings() {}

  /// Returns false if the thread is known to have no shared, writable mapping of a file with this
  /// inode number. That is unknown for other users' threads and outside this PID namespace.
  public static boolean mayWrite(int thread, long inode) {
    Path maps = Path.of("/proc", Integer.toString(thread), "maps");
    String number = " " + Long.toUnsignedString(inode) + " ";
    // The columns are addresses, permissions, offset, device, inode and path.
    try (Stream<String> lines = Files.lines(maps, StandardCharsets.ISO_8859_1)) {
      return lines.anyMatch(line -> isSharedAndWritable(line) && line.contains(number));
    } catch (IOException | UncheckedIOException e) {
      return true;
    }
  }

  private static boolean isSharedAndWritable(String line) {
    int permissions = line.indexOf(' ') + 1;
    return line.startsWith("w", permissions + 1) && line.startsWith("s", permissions + 3);
  }
}
