package io.skerry.store;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// The disks that hold a server's data. Methods block.
///
/// @param directories the server's data directories
record ServerDisks(List<Path> directories) {
  private static final Path BLOCK_DEVICES = Path.of("/sys/class/block");
  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");

  ServerDisks {
    directories = List.copyOf(directories);
  }

  /// Returns whether a directory is in memory or shares a disk with the server's data, as another
  /// partition, logical volume or subvolume does.
  boolean hold(Path directory) throws IOException {
    if (IN_MEMORY.contains(Files.getFileStore(directory).type())) {
      return true;
    }
    Set<Object> disks = disksOf(directory);
    for (Path own : directories) {
      if (Files.exists(own) && !Collections.disjoint(disks, disksOf(own))) {
        return true;
      }
    }
    return false;
  }

  private static Set<Object> disksOf(Path directory) throws IOException {
    Set<Object> disks = new HashSet<>(Set.of(Files.getAttribute(directory, "unix:dev")));
    FileStore fileSystem = Files.getFileStore(directory);
    String source = fileSystem.name();
    if (fileSystem.type().equals("zfs")) {
      disks.add("pool " + source.split("/", 2)[0]);
    } else if (source.startsWith("/dev/")) {
      Path device = Files.exists(Path.of(source)) ? Path.of(source).toRealPath() : Path.of(source);
      disks.addAll(below(BLOCK_DEVICES, String.valueOf(device.getFileName())));
    }
    return disks;
  }

  /// Returns the names of the whole disks that a block device is stored on.
  ///
  /// @param devices the kernel's directory of block devices
  static Set<String> below(Path devices, String name) throws IOException {
    Path device = devices.resolve(name);
    if (Files.exists(device.resolve("partition"))) {
      Path whole = Objects.requireNonNull(device.toRealPath().getParent());
      return below(devices, String.valueOf(whole.getFileName()));
    }
    Set<String> disks = new HashSet<>();
    if (Files.isDirectory(device.resolve("slaves"))) {
      try (Stream<Path> parts = Files.list(device.resolve("slaves"))) {
        for (Path part : parts.toList()) {
          disks.addAll(below(devices, String.valueOf(part.getFileName())));
        }
      }
    }
    return disks.isEmpty() ? Set.of(name) : disks;
  }
}
