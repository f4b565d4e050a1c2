package io.skerry.cli.admin.key;

import io.skerry.cli.shell.CommandException;
import io.skerry.transport.security.KeyStoreText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Reads and atomically replaces a master key file, preserving its owner.
record KeyStoreFile(Path path) {
  KeyStoreText read() throws IOException {
    if (!Files.isRegularFile(path)) {
      throw CommandException.of(
          path + (Files.exists(path) ? ": not a regular file" : ": no such file"));
    }
    try {
      return KeyStoreText.parse(Files.readString(path, StandardCharsets.ISO_8859_1));
    } catch (IllegalArgumentException e) {
      throw CommandException.of(path + ": " + e.getMessage());
    }
  }

  void write(KeyStoreText text) throws IOException {
    // Replacing a symbolic link would leave the old keys in its target.
    Path file = Files.isSymbolicLink(path) ? path.toRealPath() : path;
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(temporary);
    Set<StandardOpenOption> options =
        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try (FileChannel out =
        FileChannel.open(
            temporary,
            options,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
      ByteBuffer bytes = StandardCharsets.US_ASCII.encode(text.text());
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      out.force(true);
    }
    if (Files.exists(path)) {
      // Do not follow links: the directory's owner could plant one to make root chown any file.
      Files.getFileAttributeView(temporary, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
          .setOwner(Files.getOwner(path));
    }
    Files.move(
        temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    try (FileChannel dir = FileChannel.open(file.toAbsolutePath().getParent())) {
      dir.force(true);
    }
  }
}
