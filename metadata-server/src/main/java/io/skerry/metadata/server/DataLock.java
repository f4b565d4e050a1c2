package io.skerry.metadata.server;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An exclusive lock on a data directory. The operating system releases it when the process exits,
/// even after a crash.
final class DataLock implements AutoCloseable {
  private static final String FILE = "server.lock";

  /// The entries allowed in a data directory. `lost+found` appears on a dedicated file system.
  private static final Pattern EXPECTED_ENTRIES =
      Pattern.compile("server\\.lock|removed|audit|group-\\d+|lost\\+found");

  private final FileChannel channel;

  private DataLock(FileChannel channel) {
    this.channel = channel;
  }

  /// Returns whether a server has ever run in the directory.
  static boolean hasLockFile(Path directory) {
    return Files.exists(directory.resolve(FILE));
  }

  /// @throws StartRefusedException if the directory is locked by another process or is unusable
  static DataLock acquire(Path directory) throws StartRefusedException {
    FileChannel channel;
    try {
      Files.createDirectories(directory);
      refuseForeign(directory);
      DataFormatCheck.require(directory);
      channel =
          FileChannel.open(
              directory.resolve(FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new StartRefusedException(
          RefusalCode.DIRECTORY_UNUSABLE,
          Subject.localPath(directory),
          "data directory " + directory + " cannot be used: " + e,
          e);
    }
    if (!tryLock(channel)) {
      close(channel, directory);
      throw new StartRefusedException(
          RefusalCode.DIRECTORY_IN_USE,
          Subject.localPath(directory),
          "data directory " + directory + " is in use by a running server");
    }
    return new DataLock(channel);
  }

  private static void refuseForeign(Path directory) throws StartRefusedException, IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        if (!EXPECTED_ENTRIES.matcher(entry.getFileName().toString()).matches()) {
          throw new StartRefusedException(
              RefusalCode.DIRECTORY_FOREIGN,
              Subject.localPath(directory),
              ("data directory %s contains %s, which is not metadata server data;"
                          + " nothing was changed; use an")
                      .formatted(directory, entry.getFileName())
                  + " empty directory");
        }
      }
    }
  }

  private static boolean tryLock(FileChannel channel) {
    try {
      @Nullable FileLock lock = channel.tryLock();
      return lock != null;
    } catch (IOException | OverlappingFileLockException e) {
      return false;
    }
  }

  private static void close(FileChannel channel, Path directory) throws StartRefusedException {
    try {
      channel.close();
    } catch (IOException e) {
      throw new StartRefusedException(
          RefusalCode.DIRECTORY_UNUSABLE,
          Subject.localPath(directory),
          "cannot close the data directory's lock file",
          e);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
