package io.skerry.testkit.fault;

import io.skerry.testkit.cluster.Commands;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;

/// A disk of its own whose power can be cut: whatever was written to it and not synced is gone
/// then, names of files included, as after the loss of a whole machine. An ext4 file system in a
/// file, mounted over a folder. Needs root and a free loop device.
public final class PowerCutDisk implements AutoCloseable {
  /// Ends an ext4 file system at once, its journal as it is on the disk (EXT4_IOC_SHUTDOWN with
  /// EXT4_GOING_FLAGS_NOLOGFLUSH).
  private static final String CUT =
      "open my $disk, '<', $ARGV[0] or die $!; my $how = pack('L', 2);"
          + " ioctl $disk, 0x8004587d, $how or die $!";

  /// Goes on by itself when nobody holds the other end of its input any more.
  private static final String HANG =
      "fsfreeze -f \"$0\" && echo hangs; read -r _; fsfreeze -u \"$0\"";

  /// Keeps what it could get, and then fails.
  private static final String FILL = "fallocate -l 1T \"$0\"; test -s \"$0\"";

  /// Servers take no notice of what is in this folder.
  private static final String FILLING = "lost+found/filling";

  private final Path directory;
  private final Path image;
  private boolean mounted;
  private Optional<Process> hanging = Optional.empty();

  private PowerCutDisk(Path directory, Path image) {
    this.directory = directory;
    this.image = image;
  }

  /// Puts a disk under a folder that no process uses now, with all that is in it.
  public static PowerCutDisk under(Path directory, int mebibytes) {
    Path image = directory.resolveSibling(directory.getFileName() + ".disk");
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength((long) mebibytes << 20);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Path kept = directory.resolveSibling(directory.getFileName() + ".kept");
    Commands.run("mkfs.ext4", "-q", "-F", image.toString());
    Commands.run("mkdir", "-p", directory.toString());
    Commands.run("mv", directory.toString(), kept.toString());
    Commands.run("mkdir", directory.toString());
    PowerCutDisk disk = new PowerCutDisk(directory, image);
    disk.plugIn();
    Commands.run("cp", "-a", kept + "/.", directory.toString());
    Commands.run("sync", "-f", directory.toString());
    Commands.run("rm", "-r", kept.toString());
    return disk;
  }

  /// From now on nothing reaches the disk, and whoever uses it gets errors.
  public void cut() {
    Commands.run("perl", "-e", CUT, directory.toString());
  }

  /// From now on every write waits, until {@link #goOn}: what a disk does that is about to fail.
  public void hang() {
    try {
      Process process =
          new ProcessBuilder("bash", "-c", HANG, directory.toString())
              .redirectErrorStream(true)
              .start();
      hanging = Optional.of(process);
      if (process.getInputStream().read() != 'h') {
        throw new IllegalStateException(directory + " cannot be frozen");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Lets all that has waited through.
  public void goOn() {
    hanging.ifPresent(
        process -> {
          try {
            process.getOutputStream().close();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          var _ = process.onExit().join();
        });
    hanging = Optional.empty();
  }

  /// Takes all room that is left, until {@link #free}.
  public void fill() {
    Commands.run("bash", "-c", FILL, directory.resolve(FILLING).toString());
  }

  public void free() {
    Commands.run("rm", directory.resolve(FILLING).toString());
  }

  /// Brings the disk back as it was when its power was cut. No process may use it any more.
  public void plugIn() {
    if (mounted) {
      Commands.run("umount", directory.toString());
    }
    Commands.run("mount", "-o", "loop", image.toString(), directory.toString());
    mounted = true;
  }

  /// Detaches it at once, so that no process that a failed test has left behind keeps it.
  @Override
  public void close() {
    goOn();
    Commands.run("umount", "-l", directory.toString());
  }
}
