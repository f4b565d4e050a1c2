package io.skerry.provision.launch;

import io.skerry.provision.ServerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Enables transparent huge pages for server processes (ADR 0032). Keep in sync with `bin/skerry`.
///
/// @param available whether the kernel provides them; the JVM warns if they are requested but
///   disabled
public record HugePages(boolean available) {
  /// Backs RocksDB's malloc buffers with huge pages; otherwise a direct write is split into
  /// hundreds of segments. glibc requests huge pages only for an arena's initial size, so these
  /// tunables create a few full-size arenas and serve large buffers from them.
  private static final String MALLOC_TUNABLES =
      "glibc.malloc.hugetlb=1:glibc.malloc.top_pad=0x4000000"
          + ":glibc.malloc.mmap_threshold=0x400000:glibc.malloc.arena_max=8";

  public static HugePages detect() {
    return of(Path.of("/sys/kernel/mm/transparent_hugepage/enabled"));
  }

  /// Reads a sysfs file that lists all modes, with the active one in brackets.
  static HugePages of(Path setting) {
    try {
      return new HugePages(!Files.readString(setting).contains("[never]"));
    } catch (IOException e) {
      return new HugePages(false);
    }
  }

  /// Returns the JVM options that cover the heap and code cache.
  List<String> jvmOptions() {
    return available ? List.of("-XX:+UseTransparentHugePages") : List.of();
  }

  /// Adds the malloc tunables to a storage node's environment, unless the user has set their own.
  public void configure(ServerRole role, Map<String, String> environment) {
    if (available && role == ServerRole.STORAGE) {
      environment.putIfAbsent("GLIBC_TUNABLES", MALLOC_TUNABLES);
    }
  }
}
