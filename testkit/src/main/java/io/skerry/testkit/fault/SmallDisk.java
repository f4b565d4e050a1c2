package io.skerry.testkit.fault;

import io.skerry.testkit.cluster.Commands;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// An in-memory file system that is small enough for a test to fill. Requires root. Closing it
/// unmounts it even if files are still open.
public final class SmallDisk implements AutoCloseable {
  /// Servers ignore files in `lost+found`.
  private static final String FILLER_FILE = "lost+found/filling";

  private static final int BUFFER_BYTES = 1 << 16;

  private final Path directory;

  private SmallDisk(Path directory) {
    this.directory = directory;
  }

  /// Mounts a tmpfs of the given size over a directory, creating the directory if necessary.
  public static SmallDisk mount(Path directory, int mebibytes) {
    return mount(directory, "tmpfs", "size=" + mebibytes + "m");
  }

  /// Mounts a ramfs, which rejects `O_DIRECT` and has no size limit.
  public static SmallDisk mountWithoutDirectWrites(Path directory) {
    return mount(directory, "ramfs", "rw");
  }

  private static SmallDisk mount(Path directory, String type, String options) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Commands.run("mount", "-t", type, "-o", options, "skerry", directory.toString());
    Commands.run("mkdir", directory + "/lost+found");
    return new SmallDisk(directory);
  }

  /// Mounts a tmpfs over a directory, preserving its files. The directory must not be in use.
  public static SmallDisk mountPreservingFiles(Path directory, int mebibytes) {
    if (!Files.exists(directory)) {
      return mount(directory, mebibytes);
    }
    Path original = directory.resolveSibling(directory.getFileName() + ".kept");
    Commands.run("mv", directory.toString(), original.toString());
    SmallDisk disk = mount(directory, mebibytes);
    Commands.run("cp", "-a", original + "/.", directory.toString());
    Commands.run("rm", "-r", original.toString());
    return disk;
  }

  public Path directory() {
    return directory;
  }

  /// Grows a filler file until only `freeBytes` remain free.
  public void fillUpTo(long freeBytes) {
    try (OutputStream out =
        Files.newOutputStream(
            directory.resolve(FILLER_FILE), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      byte[] buffer = new byte[BUFFER_BYTES];
      long remaining = usableBytes() - freeBytes;
      while (remaining > 0) {
        int bytes = (int) Math.min(remaining, buffer.length);
        out.write(buffer, 0, bytes);
        remaining = Math.min(remaining - bytes, usableBytes() - freeBytes);
      }
    } catch (IOException e) {
      if (!String.valueOf(e.getMessage()).contains("No space left")) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /// Deletes the filler file.
  public void free() {
    try {
      Files.deleteIfExists(directory.resolve(FILLER_FILE));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public long usableBytes() {
    try {
      return Files.getFileStore(directory).getUsableSpace();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Unmounts lazily, so that a process leaked by a failed test cannot block the cleanup.
  @Override
  public void close() {
    Commands.run("umount", "-l", directory.toString());
  }
}
