package io.skerry.cli.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Inspects the raw command line. The JVM replaces invalid UTF-8 with U+FFFD, so only the raw bytes
/// show whether the user actually entered that character.
final class RawArguments {
  private static final Path CMDLINE = Path.of("/proc/self/cmdline");

  private RawArguments() {}

  /// Returns whether the arguments of this process contain invalid UTF-8.
  static boolean hasInvalidUtf8() {
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(Files.readAllBytes(CMDLINE)));
      return false;
    } catch (CharacterCodingException e) {
      return true;
    } catch (IOException e) {
      // Undetectable without /proc. The server still rejects invalid names.
      return false;
    }
  }
}
