package io.skerry.metadata.membership;

import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Detects two processes that share one identity, as on a cloned machine. Their heartbeats
/// alternate, which does not happen across a restart (ADR 0027).
public final class DuplicateIdentityDetector {
  /// A delayed heartbeat can cause one or two alternations.
  private static final int MIN_ALTERNATIONS = 4;

  private static final int MAX_PROCESSES = 8;
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final LongSupplier nanoClock;
  private final Map<Subject, History> servers =
      new TreeMap<>(Comparator.comparing(Subject::toString));

  private static final class History {
    /// Source address by process ID, most recent last.
    private final SequencedMap<Long, String> processes = new LinkedHashMap<>();

    private int alternations;
    private long lastAlternationNanos;
  }

  DuplicateIdentityDetector(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// Records a heartbeat from a process of a server.
  public synchronized void recordHeartbeat(Subject server, long process, String origin) {
    History history = servers.computeIfAbsent(server, any -> new History());
    if (history.processes.containsKey(process)
        && history.processes.lastEntry().getKey() != process) {
      history.alternations = isRecent(history) ? history.alternations + 1 : 1;
      history.lastAlternationNanos = nanoClock.getAsLong();
    }
    history.processes.putLast(process, origin.replace("/", ""));
    if (history.processes.size() > MAX_PROCESSES) {
      history.processes.pollFirstEntry();
    }
  }

  public synchronized List<HealthProblem> problems() {
    return servers.entrySet().stream()
        .filter(it -> it.getValue().alternations >= MIN_ALTERNATIONS && isRecent(it.getValue()))
        .map(it -> problem(it.getKey(), it.getValue()))
        .toList();
  }

  private static HealthProblem problem(Subject server, History history) {
    List<String> origins =
        history.processes.reversed().values().stream().limit(2).sorted().toList();
    return new HealthProblem(
        ProblemCode.DUPLICATE_IDENTITY,
        server,
        "duplicate identity: two processes are sending heartbeats, from "
            + String.join(" and ", origins),
        "none; reports from one process may be attributed to the other",
        "stop the clone; a new machine must join under its own name");
  }

  private boolean isRecent(History history) {
    return nanoClock.getAsLong() - history.lastAlternationNanos < WINDOW_NANOS;
  }
}
