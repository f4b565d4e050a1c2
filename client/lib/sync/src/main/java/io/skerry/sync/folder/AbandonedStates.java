package io.skerry.sync.folder;

import io.skerry.sync.internal.folder.ReplacedOriginals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Expires the retained files of folders that have been deleted, for which no pass does that. The
/// rest of such a state remains, because its disk may only be disconnected.
final class AbandonedStates {
  private static final Duration MAX_AGE = Duration.ofDays(30);

  private AbandonedStates() {}

  /// @param own any folder of the user
  static void expire(FolderState own) throws IOException {
    for (Path state : list(own.allStates())) {
      try {
        expire(own, state);
      } catch (IOException | UncheckedIOException e) {
        // Another process is changing it, or its folder is inaccessible. A later run tries again.
      }
    }
  }

  private static void expire(FolderState own, Path state) throws IOException {
    Instant oldest = Instant.now().minus(MAX_AGE);
    for (String directory : List.of(FolderState.KEPT, "partial")) {
      for (Path entry : list(state.resolve(directory))) {
        if (Files.getLastModifiedTime(entry).toInstant().isAfter(oldest)) {
          continue;
        } else if (own.isInUse(state)) {
          return;
        }
        Optional<Path> originals = ReplacedOriginals.locate(entry).filter(Files::exists);
        if (originals.isPresent()) {
          deleteTree(originals.get());
        }
        deleteTree(entry);
      }
    }
  }

  private static List<Path> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }

  static void deleteTree(Path top) throws IOException {
    try (Stream<Path> paths = Files.walk(top)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    }
  }
}
