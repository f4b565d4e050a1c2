package io.skerry.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerDisksTest {
  @TempDir Path sys;

  private void addPartition(String disk, String name) throws IOException {
    Path partition = Files.createDirectories(sys.resolve(disk).resolve(name));
    Files.createFile(partition.resolve("partition"));
    Files.createSymbolicLink(sys.resolve(name), partition);
  }

  @Test
  void partitionsAndLogicalVolumesResolveToTheirDisks() throws IOException {
    addPartition("sda", "sda2");
    addPartition("nvme0n1", "nvme0n1p1");
    Files.createDirectories(sys.resolve("md0/slaves/sda2"));
    Files.createDirectories(sys.resolve("md0/slaves/nvme0n1p1"));
    Files.createDirectories(sys.resolve("dm-0/slaves/md0"));

    assertEquals(Set.of("sda"), ServerDisks.below(sys, "sda2"));
    assertEquals(Set.of("sda", "nvme0n1"), ServerDisks.below(sys, "dm-0"));
    assertEquals(Set.of("unknown"), ServerDisks.below(sys, "unknown"));
  }

  @Test
  void anotherFileSystemIsIndependent() throws IOException {
    assertFalse(new ServerDisks(List.of(sys)).hold(Path.of("/proc")));
  }
}
