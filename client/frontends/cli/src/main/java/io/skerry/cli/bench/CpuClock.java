package io.skerry.cli.bench;

import io.skerry.client.config.LocalClusterFile;
import io.skerry.provision.PidFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads the CPU time of this client and, for a local cluster, of its servers.
record CpuClock(List<Long> serverPids) {
  private static final double TICKS_PER_SECOND = 100;
  private static final int UTIME_FIELD = 11;
  private static final int STIME_FIELD = 12;

  /// Creates a clock that includes the servers of `local`, if present.
  static CpuClock of(Optional<LocalClusterFile> local) {
    List<Long> pids = new ArrayList<>();
    if (local.isPresent()) {
      PidFile.standalone(local.get().dir()).pid().ifPresent(pids::add);
      try (var nodes = Files.newDirectoryStream(local.get().dir().resolve("nodes"))) {
        for (Path node : nodes) {
          PidFile.in(node).pid().ifPresent(pids::add);
        }
      } catch (IOException e) {
        pids.clear();
      }
    }
    return new CpuClock(pids);
  }

  double clientSeconds() {
    return ProcessHandle.current()
        .info()
        .totalCpuDuration()
        .map(d -> d.toNanos() / 1e9)
        .orElse(0.0);
  }

  /// Returns the total CPU seconds of the servers, or empty for a remote cluster.
  Optional<Double> serverSeconds() {
    if (serverPids.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(serverPids.stream().mapToDouble(CpuClock::seconds).sum());
  }

  private static double seconds(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return (Long.parseLong(fields[UTIME_FIELD]) + Long.parseLong(fields[STIME_FIELD]))
          / TICKS_PER_SECOND;
    } catch (IOException | NumberFormatException e) {
      return 0;
    }
  }
}
