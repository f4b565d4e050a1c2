package io.skerry.proto.files;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/// The next content of a file, in a temporary file beside it. Use it directly for content that is
/// large or must be checked before it takes effect, and [DurableFiles] otherwise. Closing it
/// without a commit deletes the temporary file. Not thread-safe; an interrupt fails the operation.
public final class FileReplacement implements Closeable {
  /// Matches the name of a temporary file. Group 1 is the name of the file that it replaces.
  static final Pattern TEMPORARY_NAME = Pattern.compile("\\.(.+)\\.[0-9a-f]{1,16}\\.tmp");

  private final Path file;
  private final Path temporary;
  private final FileProtection protection;
  private final FileChannel channel;

  private FileReplacement(
      Path file, Path temporary, FileProtection protection, FileChannel channel) {
    this.file = file;
    this.temporary = temporary;
    this.protection = protection;
    this.channel = channel;
  }

  /// Creates an empty temporary file. Concurrent replacements of one file do not interfere, and the
  /// last commit wins.
  ///
  /// @param file need not exist, but its directory must; a symbolic link is replaced, not followed
  public static FileReplacement begin(Path file, FileProtection protection) throws IOException {
    String suffix = Long.toHexString(ThreadLocalRandom.current().nextLong());
    Path temporary = file.resolveSibling("." + file.getFileName() + "." + suffix + ".tmp");
    FileChannel channel =
        protection == FileProtection.READABLE
            ? createReadable(temporary)
            : PrivateFiles.create(temporary);
    return new FileReplacement(file, temporary, protection, channel);
  }

  private static FileChannel createReadable(Path file) throws IOException {
    // CREATE_NEW fails on any existing entry, so a planted link is never followed.
    var options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    var mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r--r--"));
    return DurableFiles.isPosix(file)
        ? FileChannel.open(file, options, mode)
        : FileChannel.open(file, options);
  }

  /// Returns the channel for writing the content. The caller must not close it.
  public FileChannel channel() {
    return channel;
  }

  /// Appends bytes to the content.
  public void write(byte[] bytes) throws IOException {
    ByteBuffer remaining = ByteBuffer.wrap(bytes);
    while (remaining.hasRemaining()) {
      channel.write(remaining);
    }
  }

  /// Replaces the file atomically. The new content survives a power failure once this returns.
  ///
  /// @throws IOException also if the owner or group that must be preserved cannot be set
  public void commit() throws IOException {
    copyAttributes();
    channel.force(true);
    channel.close();
    DurableFiles.rename(temporary, file);
  }

  /// Replaces the file atomically. A power failure may leave it outdated or empty.
  void commitWithoutSync() throws IOException {
    copyAttributes();
    channel.close();
    DurableFiles.renameWithoutSync(temporary, file);
  }

  /// Follows no link: the directory's owner could plant one to make root give away any file.
  private void copyAttributes() throws IOException {
    if (protection == FileProtection.PRIVATE || protection == FileProtection.READABLE) {
      return;
    }
    if (!DurableFiles.isPosix(file)) {
      copyAcl();
      return;
    }
    PosixFileAttributes old;
    try {
      old = Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    } catch (NoSuchFileException e) {
      return;
    }
    if (!old.isRegularFile()) {
      return;
    }
    try (DirectoryStream<Path> directory =
        Files.newDirectoryStream(DurableFiles.directoryOf(file))) {
      // In JDK 25, the view of a plain path follows a link to set the mode, despite NOFOLLOW_LINKS.
      PosixFileAttributeView view =
          directory instanceof SecureDirectoryStream<Path> secure
              ? secure.getFileAttributeView(
                  temporary.getFileName(), PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
              : Files.getFileAttributeView(
                  temporary, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
      view.setOwner(old.owner());
      if (protection == FileProtection.UNCHANGED) {
        view.setGroup(old.group()); // first, so that the mode never admits another group
        view.setPermissions(old.permissions());
      }
    } catch (FileSystemException e) {
      throw new IOException(file + ": cannot preserve its owner and group", e);
    }
  }

  private void copyAcl() throws IOException {
    if (protection == FileProtection.UNCHANGED
        && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
        && PrivateFiles.storesAcl(file)) {
      Files.getFileAttributeView(temporary, AclFileAttributeView.class)
          .setAcl(Files.getFileAttributeView(file, AclFileAttributeView.class).getAcl());
    }
  }

  @Override
  public void close() throws IOException {
    try {
      channel.close();
    } finally {
      Files.deleteIfExists(temporary);
    }
  }
}
