package io.skerry.transfer.repository;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.disk.FileNames;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/// Checks the paths in a Git index; see `gitformat-index(5)`. Git validates a path when it adds it,
/// but not when it reads it, so `git checkout .` would write an entry named `.git/hooks/NAME`.
final class GitIndex {
  private static final int SIGNATURE = 0x44495243;
  private static final int STAT_BYTES = 40;
  private static final int EXTENDED_FLAG = 0x4000;
  private static final int LENGTH_MASK = 0xfff;
  private static final int MAX_PATH_BYTES = 1 << 16;

  /// The extension `IEOT`, with which Git reads entries from any offset.
  private static final int OFFSET_TABLE = 0x49454f54;

  private static final Pattern SEPARATOR = Pattern.compile("[/\\\\:\\x00]");
  private static final Pattern ABSOLUTE = Pattern.compile("[/\\\\]|[A-Za-z]:[/\\\\]");

  private enum Result {
    MALFORMED,
    CONFINED,
    ESCAPING
  }

  private GitIndex() {}

  /// Returns whether an index is well-formed and names only paths in the working tree.
  static boolean isConfined(byte[] content) {
    // An index does not name its hash function.
    List<Result> results = List.of(read(content, 20), read(content, 32));
    return results.contains(Result.CONFINED) && !results.contains(Result.ESCAPING);
  }

  private static Result read(byte[] content, int hashBytes) {
    ByteBuffer in = ByteBuffer.wrap(content);
    try {
      int version = in.getInt() == SIGNATURE ? in.getInt() : 0;
      require(version >= 2 && version <= 4);
      if (hasEscapingEntry(in, version, hashBytes)) {
        return Result.ESCAPING;
      }
      while (in.remaining() != hashBytes) {
        require(in.getInt() != OFFSET_TABLE);
        int size = in.getInt();
        require(size >= 0);
        in.position(in.position() + size);
      }
      return Result.CONFINED;
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return Result.MALFORMED;
    }
  }

  private static boolean hasEscapingEntry(ByteBuffer in, int version, int hashBytes) {
    boolean escapes = false;
    byte[] name = new byte[MAX_PATH_BYTES];
    int length = 0;
    int count = in.getInt();
    require(count >= 0);
    for (; count > 0; count--) {
      int start = in.position();
      int flags = in.position(start + STAT_BYTES + hashBytes).getChar();
      in.position(in.position() + ((flags & EXTENDED_FLAG) == 0 ? 0 : 2));
      int shared = version == 4 ? length - readOffset(in) : 0;
      length = flags & LENGTH_MASK;
      require(shared >= 0 && shared <= length && length < LENGTH_MASK);
      in.get(name, shared, length - shared);
      require(in.get() == 0);
      in.position(in.position() + (version == 4 ? 0 : (start - in.position()) & 7));
      escapes |= escapes(new String(name, 0, length, UTF_8));
    }
    return escapes;
  }

  private static boolean escapes(String path) {
    return ABSOLUTE.matcher(path).lookingAt()
        || Arrays.stream(SEPARATOR.split(path, -1))
            .anyMatch(
                name -> name.strip().equals("..") || ControlFiles.isGit(FileNames.fold(name)));
  }

  private static int readOffset(ByteBuffer in) {
    int next = in.get();
    int value = next & 0x7f;
    while (next < 0) {
      next = in.get();
      value = ((value + 1) << 7) | (next & 0x7f);
      require(value <= MAX_PATH_BYTES);
    }
    return value;
  }

  private static void require(boolean valid) {
    if (!valid) {
      throw new IllegalArgumentException();
    }
  }
}
