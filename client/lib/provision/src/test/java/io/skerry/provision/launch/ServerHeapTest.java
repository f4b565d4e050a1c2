package io.skerry.provision.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the launcher's heap calculation against fake `/proc` and `/sys` trees.
@Timeout(60)
final class ServerHeapTest {
  @TempDir Path root = Path.of("");

  @ParameterizedTest
  @CsvSource({
    "512, 204 204 204 204",
    "2048, 512 512 512 819",
    "16384, 2457 1638 819 3276",
    "1048576, 24576 8192 4096 24576"
  })
  void rolesShareHost(long hostMib, String expected) throws IOException {
    write("proc/self/cgroup", "4:memory:/");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", 9223372036854771712L);
    assertEquals(expected, heaps(hostMib));
  }

  @ParameterizedTest
  @CsvSource({
    "0::/, memory.max",
    "0::/system.slice/skerry.service, system.slice/skerry.service/memory.max",
    "4:memory:/docker/1234, memory/memory.limit_in_bytes"
  })
  void limitOfOwnControlGroupIsDedicated(String group, String file) throws IOException {
    write("proc/self/cgroup", group);
    write("sys/fs/cgroup/" + file, 5L << 30);
    assertEquals("2048 2048 2048 2048", heaps(65_536));
  }

  @Test
  void limitOfAncestorIsShared() throws IOException {
    write("proc/self/cgroup", "0::/slice/service");
    write("sys/fs/cgroup/slice/service/memory.max", "max");
    write("sys/fs/cgroup/slice/memory.max", 16L << 30);
    assertEquals("2457 1638 819 3276", heaps(65_536));
  }

  private String heaps(long hostMib) throws IOException {
    write("proc/meminfo", "MemTotal:  " + (hostMib << 10) + " kB");
    String script =
        """
        . ../../../deploy/src/dist/bin/server-heap
        for role in metadata storage worker standalone; do
          find_heap $role "$0"
          echo $heap_mib
        done
        """;
    var shell = new ProcessBuilder("sh", "-uc", script, root.toString()).redirectErrorStream(true);
    try (var output = shell.start().inputReader()) {
      return output.lines().collect(Collectors.joining(" "));
    }
  }

  private void write(String name, Object line) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.resolve("..").normalize());
    Files.writeString(file, line + "\n");
  }
}
