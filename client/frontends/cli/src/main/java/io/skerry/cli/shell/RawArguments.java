package io.skerry.cli.shell;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Inspects the raw command line. The JVM replaces invalid UTF-8 with U+FFFD, so only the raw bytes
/// show whether the user actually entered that character.
public final class RawArguments {
  private static final Path CMDLINE = Path.of("/proc/self/cmdline");

  private RawArguments() {}

  /// Rejects a path argument that was not valid UTF-8, and would therefore name another file.
  ///
  /// @throws CommandException if the JVM has replaced bytes of the argument
  public static void requireUtf8(String argument) {
    if (argument.indexOf('\uFFFD') >= 0 && hasInvalidUtf8()) {
      throw CommandException.of(argument + ": file name is not valid UTF-8");
    }
  }

  private static boolean hasInvalidUtf8() {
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
