package io.skerry.cli.setup;

import io.skerry.localcluster.ServerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// How servers ask Linux for transparent huge pages (ADR 0117). `bin/skerry` does the same.
///
/// @param offered whether the machine gives any; Java warns if it is told to use them in vain
public record HugePages(boolean offered) {
  /// A direct write from scattered pages reaches the disk in hundreds of pieces, and RocksDB takes
  /// its buffers from malloc. That asks for huge pages only for the size at which an arena begins:
  /// so arenas begin whole, serve buffers of this size, too, and are few.
  private static final String MALLOC =
      "glibc.malloc.hugetlb=1:glibc.malloc.top_pad=0x4000000"
          + ":glibc.malloc.mmap_threshold=0x400000:glibc.malloc.arena_max=8";

  public static HugePages ofMachine() {
    return of(Path.of("/sys/kernel/mm/transparent_hugepage/enabled"));
  }

  /// @param setting has all modes, and the chosen one in brackets
  static HugePages of(Path setting) {
    try {
      return new HugePages(!Files.readString(setting).contains("[never]"));
    } catch (IOException e) {
      return new HugePages(false);
    }
  }

  /// For Java's heap and compiled code.
  List<String> options() {
    return offered ? List.of("-XX:+UseTransparentHugePages") : List.of();
  }

  /// Adds to the environment of a server; what the user has set stays.
  public void askFor(ServerRole role, Map<String, String> environment) {
    if (offered && role == ServerRole.STORAGE) {
      environment.putIfAbsent("GLIBC_TUNABLES", MALLOC);
    }
  }
}
