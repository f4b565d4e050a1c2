package io.skerry.cli.console;

import io.skerry.cli.shell.CommandException;
import io.skerry.console.Console;
import io.skerry.console.http.Sessions;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/// A file, readable only by its owner, with an unused login link. Not thread-safe.
final class LinkFile implements AutoCloseable {
  private static final int MAX_BYTES = 1024;

  private final Path file;
  private final Console console;
  private URI link;
  private Instant replaceAt = Instant.MIN;

  LinkFile(Path file, Console console) throws IOException {
    if (!Files.isWritable(file.resolveSibling("."))) {
      throw CommandException.of(file + ": its directory is missing or not writable");
    }
    if (Files.exists(file) && !isReplaceable(file)) {
      throw CommandException.of(file + ": exists and is not a login link; choose another file");
    }
    this.file = file;
    this.console = console;
    link = console.uri();
    refresh();
  }

  private static boolean isReplaceable(Path file) throws IOException {
    return Files.isRegularFile(file)
        && Files.size(file) < MAX_BYTES
        && Files.readString(file, StandardCharsets.ISO_8859_1).matches("(http\\S+#/login\\S+\n)?");
  }

  /// Replaces the link if it was used or half of its lifetime has passed.
  void refresh() throws IOException {
    if (Instant.now().isBefore(replaceAt) && console.isUsable(link)) {
      return;
    }
    link = console.newLoginUrl();
    replaceAt = Instant.now().plus(Sessions.LOGIN_LIFETIME.dividedBy(2));
    DurableFiles.replaceWithoutSync(file, link + "\n", FileProtection.PRIVATE);
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(file);
  }
}
