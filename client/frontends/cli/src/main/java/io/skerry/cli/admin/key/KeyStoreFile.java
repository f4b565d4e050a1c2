package io.skerry.cli.admin.key;

import io.skerry.cli.shell.CommandException;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.files.SavedText;
import io.skerry.transport.security.KeyStoreText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads and atomically replaces a master key file, preserving its owner.
record KeyStoreFile(Path path) {
  KeyStoreText read() throws IOException {
    if (!Files.isRegularFile(path)) {
      throw CommandException.of(
          path + (Files.exists(path) ? ": not a regular file" : ": no such file"));
    }
    try {
      return KeyStoreText.parse(SavedText.read(path));
    } catch (IllegalArgumentException e) {
      throw CommandException.of(path + ": " + e.getMessage());
    }
  }

  void write(KeyStoreText text) throws IOException {
    // Replacing a symbolic link would leave the old keys in its target.
    Path file = Files.isSymbolicLink(path) ? path.toRealPath() : path;
    DurableFiles.deleteTemporaries(file); // they may hold keys that are now being removed
    DurableFiles.replace(
        file, text.text().getBytes(StandardCharsets.US_ASCII), FileProtection.PRIVATE_SAME_OWNER);
  }
}
