package io.skerry.metadata.membership;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Notices two processes with one identity, as on a machine and its clone: unlike those before and
/// after a restart, they report by turns (ADR 0133).
public final class DuplicateIdentityDetector {
  /// One or two may come of a heartbeat that was late.
  private static final int TURNS = 4;

  private static final int PROCESSES_KEPT = 8;
  private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final LongSupplier nanoClock;
  private final Map<String, Seen> servers = new TreeMap<>();

  private static final class Seen {
    /// Where each has called from; the one that was heard last is the last.
    private final SequencedMap<Long, String> processes = new LinkedHashMap<>();

    private int turns;
    private long turnNanos;
  }

  DuplicateIdentityDetector(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// A process of the server `ROLE/NAME` has reported from that address.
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
        "it runs twice, and calls from " + String.join(" and ", origins),
        "what one of them says may be believed of the other",
        "stop the clone; a new machine joins under a name of its own");
  }

  private boolean lately(Seen seen) {
    return nanoClock.getAsLong() - seen.turnNanos < REMEMBERED_NANOS;
  }
}
