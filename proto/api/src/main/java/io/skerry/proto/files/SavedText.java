package io.skerry.proto.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Reads keys, tokens and credentials however an editor or a shell saved them: as UTF-8, UTF-16 or
/// Latin-1, with or without a byte order mark, and with any line ending. Thread-safe.
public final class SavedText {
  /// The tokens of thousands of namespaces fit.
  private static final int MAX_BYTES = 4 << 20;

  private SavedText() {}

  /// Returns the text of a file or a pipe, with `\n` as the line ending.
  ///
  /// @throws IOException if it is unreadable or larger than 4 MiB
  public static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return read(in, file.toString());
    }
  }

  /// Like [#read(Path)], for the rest of a stream.
  ///
  /// @param name identifies the stream in errors
  public static String read(InputStream in, String name) throws IOException {
    byte[] bytes = in.readNBytes(MAX_BYTES + 1);
    requireWithinLimit(bytes.length, name);
    return decode(bytes);
  }

  /// Reads one line and nothing beyond it. Returns empty at the end of the stream.
  public static Optional<String> readLine(InputStream in, String name) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int next = in.read();
    if (next < 0) {
      return Optional.empty();
    }
    for (; next >= 0 && next != '\n'; next = in.read()) {
      line.write(next);
      requireWithinLimit(line.size(), name);
    }
    return Optional.of(decode(line.toByteArray()).lines().findFirst().orElse(""));
  }

  private static void requireWithinLimit(int bytes, String name) throws IOException {
    if (bytes > MAX_BYTES) {
      throw new FileSystemException(
          name, null, "larger than 4 MiB; check that it is the right file");
    }
  }

  /// Returns the text of a file's contents, with `\n` as the line ending.
  public static String decode(byte[] bytes) {
    int mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
    String text;
    if (mark == 0xFEFF || mark == 0xFFFE) {
      text = new String(bytes, 0, bytes.length & ~1, UTF_16);
    } else {
      try {
        text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      } catch (CharacterCodingException e) {
        text = new String(bytes, ISO_8859_1);
      }
    }
    // ASCII in UTF-16 without a mark, as PowerShell appends it, is valid UTF-8 with NULs. Joining
    // two files leaves a mark in the middle.
    return text.replaceAll("[\\x00\\x{FEFF}]", "").replaceAll("\r\n?", "\n");
  }

  /// Returns a token without the whitespace and byte order mark around it. Use this for text that
  /// another program took from a file, as in `"$(cat FILE)"`, where the mark of UTF-16 arrives as
  /// replacement characters.
  public static String token(String text) {
    return text.replaceAll("[\\x00\\x{FEFF}\\x{FFFD}]", "").strip();
  }
}
