package io.skerry.cli.sync.jobs;

import io.skerry.cli.shell.Terminal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// A job's log: lines of the form `TIME LEVEL MESSAGE` in two files of about [#FILE_BYTES] each. It
/// has one writer and any number of readers.
record JobLog(Path current, Path previous) {
  static final int FILE_BYTES = 512 << 10;

  void append(String level, String message) throws IOException {
    if (size() >= FILE_BYTES) {
      Files.move(current, previous, StandardCopyOption.ATOMIC_MOVE);
    }
    String line =
        Instant.now().truncatedTo(ChronoUnit.SECONDS)
            + " "
            + level
            + " "
            + Terminal.replaceControlCharacters(message)
            + "\n";
    Files.write(
        current,
        line.getBytes(StandardCharsets.UTF_8),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  private long size() {
    return current.toFile().length();
  }

  void delete() throws IOException {
    Files.deleteIfExists(current);
    Files.deleteIfExists(previous);
  }

  /// Reads a log from its start and follows rotations. Not thread-safe.
  static final class Cursor {
    private final JobLog log;
    private long size = -1;
    private String older = "";
    private int offset;

    Cursor(JobLog log) {
      this.log = log;
    }

    /// Returns the complete lines that earlier calls have not returned.
    List<String> next() throws IOException {
      long newSize = log.size();
      if (newSize == size) {
        return List.of();
      }
      String rotated;
      String text;
      do {
        rotated = read(log.previous());
        text = read(log.current());
      } while (!rotated.equals(read(log.previous())));
      String unread = rotated.equals(older) ? text : rotated + text;
      List<String> lines = unread.substring(Math.min(offset, unread.length())).lines().toList();
      size = newSize;
      older = rotated;
      offset = text.length();
      return lines;
    }

    private static String read(Path file) throws IOException {
      try {
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        return text.substring(0, text.lastIndexOf('\n') + 1);
      } catch (NoSuchFileException e) {
        return "";
      }
    }
  }
}
