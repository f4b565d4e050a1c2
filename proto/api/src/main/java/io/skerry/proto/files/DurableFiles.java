package io.skerry.proto.files;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.regex.Matcher;

/// Replaces and renames local files atomically and durably. A reader sees the old or the new
/// content, never a mixture, and a failure leaves no temporary file. Only a crash can leave one;
/// see [#isTemporary]. Thread-safe.
///
/// Windows cannot replace a file that a process has open, such as a reader or a virus scanner.
/// These methods then wait up to five seconds for it to be closed.
///
/// An interrupt does not fail these methods, so that a thread that is being stopped can save its
/// state. It stays pending.
public final class DurableFiles {
  private static final Duration IN_USE_TIMEOUT = Duration.ofSeconds(5);
  private static final long IN_USE_RETRY_MILLIS = 10;

  private DurableFiles() {}

  interface Step {
    void run() throws IOException;
  }

  /// Creates or replaces a file with text in UTF-8, and syncs it and its directory.
  public static void replace(Path file, String text, FileProtection protection) throws IOException {
    replace(file, text.getBytes(StandardCharsets.UTF_8), protection);
  }

  /// Creates or replaces a file, and syncs it and its directory.
  ///
  /// @param file a symbolic link is replaced, not followed; the directory must exist
  public static void replace(Path file, byte[] content, FileProtection protection)
      throws IOException {
    uninterruptibly(() -> {
      try (FileReplacement next = FileReplacement.begin(file, protection)) {
        next.write(content);
        next.commit();
      }
    });
  }

  /// Creates or replaces a file without syncing it. Only for hints and progress reports, because a
  /// power failure may leave the file outdated or empty.
  public static void replaceWithoutSync(Path file, String text, FileProtection protection)
      throws IOException {
    uninterruptibly(() -> {
      try (FileReplacement next = FileReplacement.begin(file, protection)) {
        next.write(text.getBytes(StandardCharsets.UTF_8));
        next.commitWithoutSync();
      }
    });
  }

  /// Renames a file or directory within a file system, replacing any file at the target, and syncs
  /// the target's directory. The caller must have synced the source.
  public static void rename(Path source, Path target) throws IOException {
    renameWithoutSync(source, target);
    sync(directoryOf(target));
  }

  /// Like [#rename], but a power failure may undo it.
  public static void renameWithoutSync(Path source, Path target) throws IOException {
    retryWhileInUse(
        isPosix(target) ? Duration.ZERO : IN_USE_TIMEOUT,
        () ->
            Files.move(
                source,
                target,
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING));
  }

  /// Windows reports a file in use as denied access or as a sharing violation, which has no class.
  static void retryWhileInUse(Duration timeout, Step step) throws IOException {
    long start = System.nanoTime();
    boolean interrupted = false;
    try {
      while (true) {
        try {
          step.run();
          return;
        } catch (FileSystemException e) {
          boolean inUse =
              e instanceof AccessDeniedException || e.getClass() == FileSystemException.class;
          if (!inUse || System.nanoTime() - start >= timeout.toNanos()) {
            throw e;
          }
        }
        try {
          Thread.sleep(IN_USE_RETRY_MILLIS);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Writes a file's content or a directory's entries to disk. Skips a directory on a file system
  /// that is not POSIX, where it cannot be opened.
  public static void sync(Path path) throws IOException {
    if (isPosix(path) || !Files.isDirectory(path)) {
      uninterruptibly(() -> {
        // Windows flushes only through a handle that may write.
        var access = isPosix(path) ? StandardOpenOption.READ : StandardOpenOption.WRITE;
        try (FileChannel channel = FileChannel.open(path, access)) {
          channel.force(true);
        }
      });
    }
  }

  /// Returns whether a directory entry is the temporary file of a running or crashed replacement.
  public static boolean isTemporary(Path entry) {
    return FileReplacement.TEMPORARY_NAME.matcher(String.valueOf(entry.getFileName())).matches();
  }

  /// Deletes what crashed replacements of a file have left. A concurrent replacement may fail.
  public static void deleteTemporaries(Path file) throws IOException {
    if (!Files.isDirectory(directoryOf(file))) {
      return;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directoryOf(file))) {
      for (Path entry : entries) {
        Matcher name = FileReplacement.TEMPORARY_NAME.matcher(String.valueOf(entry.getFileName()));
        if (name.matches() && file.endsWith(name.group(1))) {
          Files.deleteIfExists(entry);
        }
      }
    }
  }

  static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  static Path directoryOf(Path file) {
    return file.toAbsolutePath().resolveSibling(".");
  }

  /// Repeats an idempotent step if an interrupt has closed its channel.
  private static void uninterruptibly(Step step) throws IOException {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          step.run();
          return;
        } catch (ClosedByInterruptException e) {
          interrupted |= Thread.interrupted();
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
