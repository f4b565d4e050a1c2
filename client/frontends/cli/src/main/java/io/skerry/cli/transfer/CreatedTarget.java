package io.skerry.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.Store;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.UUID;

/// Remembers that `-r SOURCE TARGET` has created the directory TARGET. Without this, repeating the
/// command after an interruption would start a second copy in TARGET/SOURCE.
///
/// @param file holds the permanent ID of the directory, and a suffix once the copy is complete
record CreatedTarget(Path file) {
  private static final String COMPLETE = " complete";
  private static final Duration RETENTION = Duration.ofDays(30);

  static CreatedTarget of(Path cache, Entry source, String target) {
    byte[] key = (source.permanentId() + '\0' + target).getBytes(UTF_8);
    return new CreatedTarget(
        cache.resolve("targets").resolve(UUID.nameUUIDFromBytes(key).toString()));
  }

  /// Returns whether an earlier run of the command created `directory`.
  boolean matches(Entry directory, boolean evenIfComplete) {
    try {
      String recorded = Files.readString(file);
      return recorded.equals(directory.permanentId())
          || (evenIfComplete && recorded.equals(directory.permanentId() + COMPLETE));
    } catch (IOException e) {
      return false;
    }
  }

  /// Records the directory at `target`, and forgets old ones.
  void save(Store store, String target, boolean complete) {
    Path directory = Objects.requireNonNull(file.getParent());
    try {
      Files.createDirectories(directory);
      Files.writeString(
          file,
          store.find(Location.of(target)).map(Entry::permanentId).orElse("")
              + (complete ? COMPLETE : ""));
      try (DirectoryStream<Path> records = Files.newDirectoryStream(directory)) {
        for (Path other : records) {
          if (complete
              && Files.getLastModifiedTime(other)
                  .toInstant()
                  .plus(RETENTION)
                  .isBefore(Instant.now())) {
            Files.delete(other);
          }
        }
      }
    } catch (IOException e) {
      // Without a usable cache directory, a repeated command behaves like cp.
    }
  }
}
