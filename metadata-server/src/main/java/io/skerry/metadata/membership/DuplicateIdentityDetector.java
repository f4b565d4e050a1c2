package io.skerry.metadata.membership;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Detects two processes that share one identity, as on a cloned machine. Their heartbeats
/// alternate, which does not happen across a restart (ADR 0133).
public final class DuplicateIdentityDetector {
  /// A delayed heartbeat can cause one or two alternations.
  private static final int TURNS = 4;

  private static final int PROCESSES_KEPT = 8;
  private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final LongSupplier nanoClock;
  private final Map<String, Seen> servers = new TreeMap<>();

  private static final class Seen {
    /// Source address by process ID, most recent last.
    private final SequencedMap<Long, String> processes = new LinkedHashMap<>();

    private int turns;
    private long turnNanos;
  }

  DuplicateIdentityDetector(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// Records a heartbeat from a process of the server `ROLE/NAME`.
  public synchronized void heard(String server, long process, String origin) {
    Seen seen = servers.computeIfAbsent(server, any -> new Seen());
    if (seen.processes.containsKey(process) && seen.processes.lastEntry().getKey() != process) {
      seen.turns = lately(seen) ? seen.turns + 1 : 1;
      seen.turnNanos = nanoClock.getAsLong();
    }
    seen.processes.putLast(process, origin.replace("/", ""));
    if (seen.processes.size() > PROCESSES_KEPT) {
      seen.processes.pollFirstEntry();
    }
  }

  public synchronized List<HealthProblem> problems() {
    return servers.entrySet().stream()
        .filter(it -> it.getValue().turns >= TURNS && lately(it.getValue()))
        .map(it -> problem(it.getKey(), it.getValue()))
        .toList();
  }

  private static HealthProblem problem(String server, Seen seen) {
    List<String> origins = seen.processes.reversed().values().stream().limit(2).sorted().toList();
    return new HealthProblem(
        server,
        "duplicate identity: two processes are sending heartbeats, from " + String.join(" and ", origins),
        "none; reports from one process may be attributed to the other",
        "stop the clone; a new machine must join under its own name");
  }

  private boolean lately(Seen seen) {
    return nanoClock.getAsLong() - seen.turnNanos < REMEMBERED_NANOS;
  }
}
