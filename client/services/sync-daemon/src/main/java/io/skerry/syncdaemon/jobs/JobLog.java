package io.skerry.syncdaemon.jobs;

import io.skerry.client.spi.ControlCharacters;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// A job's log: lines of the form `TIME LEVEL MESSAGE` in two files of about 512 KiB each. It has
/// one writer and any number of readers.
public final class JobLog {
  static final int FILE_BYTES = 512 << 10;

  private final Path current;
  private final Path previous;

  JobLog(Path current, Path previous) {
    this.current = current;
    this.previous = previous;
  }

  Path current() {
    return current;
  }

  Path previous() {
    return previous;
  }

  void append(String level, String message) throws IOException {
    if (size() >= FILE_BYTES) {
      try {
        Files.move(current, previous, StandardCopyOption.ATOMIC_MOVE);
      } catch (FileSystemException e) {
        // On Windows, a viewer may keep either file open. The next line tries again.
      }
    }
    String line =
        Instant.now().truncatedTo(ChronoUnit.SECONDS)
            + " "
            + level
            + " "
            + ControlCharacters.replace(message)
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
  public static final class Cursor {
    private final JobLog log;
    private long size = -1;
    private String older = "";
    private int offset;

    Cursor(JobLog log) {
      this.log = log;
    }

    /// Returns the complete lines that earlier calls have not returned.
    public List<String> next() throws IOException {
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
