package io.skerry.testkit.fault;

import io.skerry.testkit.cluster.Commands;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;

/// A disk that can simulate a power failure, which loses all unsynced data and directory entries.
/// It is an ext4 image mounted over a directory. Requires root and a free loop device.
public final class PowerCutDisk implements AutoCloseable {
  /// Shuts down ext4 without flushing its journal (EXT4_IOC_SHUTDOWN with
  /// EXT4_GOING_FLAGS_NOLOGFLUSH).
  private static final String CUT =
      "open my $disk, '<', $ARGV[0] or die $!; my $how = pack('L', 2);"
          + " ioctl $disk, 0x8004587d, $how or die $!";

  /// Freezes the file system until standard input closes, so it thaws even if the test JVM dies.
  private static final String HANG =
      "fsfreeze -f \"$0\" && echo hangs; read -r _; fsfreeze -u \"$0\"";

  /// `fallocate` fails, but keeps the space that it managed to allocate.
  private static final String FILL = "fallocate -l 1T \"$0\"; test -s \"$0\"";

  /// Servers ignore files in `lost+found`.
  private static final String FILLER_FILE = "lost+found/filling";

  private final Path directory;
  private final Path image;
  private boolean mounted;
  private Optional<Process> freezeProcess = Optional.empty();

  private PowerCutDisk(Path directory, Path image) {
    this.directory = directory;
    this.image = image;
  }

  /// Mounts a new disk over a directory, preserving its files. The directory must not be in use.
  public static PowerCutDisk mountOver(Path directory, int mebibytes) {
    Path image = directory.resolveSibling(directory.getFileName() + ".disk");
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength((long) mebibytes << 20);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Path original = directory.resolveSibling(directory.getFileName() + ".kept");
    Commands.run("mkfs.ext4", "-q", "-F", image.toString());
    Commands.run("mkdir", "-p", directory.toString());
    Commands.run("mv", directory.toString(), original.toString());
    Commands.run("mkdir", directory.toString());
    PowerCutDisk disk = new PowerCutDisk(directory, image);
    disk.powerOn();
    Commands.run("cp", "-a", original + "/.", directory.toString());
    Commands.run("sync", "-f", directory.toString());
    Commands.run("rm", "-r", original.toString());
    return disk;
  }

  /// Simulates a power failure. No further writes reach the disk, and I/O fails.
  public void cutPower() {
    Commands.run("perl", "-e", CUT, directory.toString());
  }

  /// Simulates a hung disk by blocking all writes until {@link #resume}.
  public void hang() {
    try {
      Process process =
          new ProcessBuilder("bash", "-c", HANG, directory.toString())
              .redirectErrorStream(true)
              .start();
      freezeProcess = Optional.of(process);
      if (process.getInputStream().read() != 'h') {
        throw new IllegalStateException(directory + " cannot be frozen");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Unblocks the writes blocked by [#hang].
  public void resume() {
    freezeProcess.ifPresent(process -> {
      try {
        process.getOutputStream().close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      var _ = process.onExit().join();
    });
    freezeProcess = Optional.empty();
  }

  /// Consumes all free space until {@link #free} is called.
  public void fill() {
    Commands.run("bash", "-c", FILL, directory.resolve(FILLER_FILE).toString());
  }

  public void free() {
    Commands.run("rm", directory.resolve(FILLER_FILE).toString());
  }

  /// Remounts the disk in its state at the power failure. It must not be in use.
  public void powerOn() {
    if (mounted) {
      Commands.run("umount", directory.toString());
    }
    Commands.run("mount", "-o", "loop", image.toString(), directory.toString());
    mounted = true;
  }

  /// Unmounts lazily, so that a process leaked by a failed test cannot block the cleanup.
  @Override
  public void close() {
    resume();
    Commands.run("umount", "-l", directory.toString());
  }
}
