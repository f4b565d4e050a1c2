package io.skerry.metadata.membership;

import io.skerry.metadata.model.Node;
import io.skerry.proto.types.Role;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Schedules connectivity probes between storage nodes (ADR 0133). A node behind a firewall or with
/// a wrong advertised address still sends heartbeats and fetches replicas, but cannot be read from.
public final class NodeProbes {
  private static final long REACHED_NANOS = TimeUnit.MINUTES.toNanos(5);

  /// Delay before the first probe and after a failed one.
  private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(8);

  /// Extra delay before the same prober is reused, so that other probers are preferred.
  private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(2);

  /// This many failures take longer than a node lease, so a dead node is marked down first.
  private static final int MISSES = 3;

  private final LongSupplier nanoClock;
  private final Map<Integer, Probed> probed = new HashMap<>();

  private static final class Probed {
    private final String address;

    /// The probers of the most recent consecutive failures.
    private final Deque<String> missedBy = new ArrayDeque<>();

    private String asked = "";
    private boolean awaited;
    private long dueNanos;

    Probed(String address, long dueNanos) {
      this.address = address;
      this.dueNanos = dueNanos;
    }
  }

  NodeProbes(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// Returns the node that `prober` should probe now, if any.
  public synchronized Optional<Node> next(String prober, List<Node> nodes) {
    long now = nanoClock.getAsLong();
    for (Node node : nodes) {
      Probed it = probed.get(node.id());
      if (node.role() != Role.STORAGE || !node.up()) {
        probed.remove(node.id());
      } else if (it == null || !it.address.equals(node.address())) {
        probed.put(node.id(), new Probed(node.address(), now + AGAIN_NANOS));
      } else if (now - it.dueNanos >= (it.asked.equals(prober) ? TURN_NANOS : 0)
          && !node.name().equals(prober)) {
        it.asked = prober;
        it.awaited = true;
        it.dueNanos = now + AGAIN_NANOS;
        return Optional.of(node);
      }
    }
    return Optional.empty();
  }

  /// Records a probe result. Unsolicited results are ignored.
  public synchronized void told(String prober, int node, boolean reached) {
    Probed it = probed.get(node);
    if (it == null || !it.awaited || !it.asked.equals(prober)) {
      return;
    }
    it.awaited = false;
    if (reached) {
      it.missedBy.clear();
      it.dueNanos = nanoClock.getAsLong() + REACHED_NANOS;
      return;
    }
    it.missedBy.add(prober);
    if (it.missedBy.size() > MISSES) {
      it.missedBy.remove();
    }
  }

  public synchronized Optional<HealthProblem> problem(Node node) {
    return Optional.ofNullable(probed.get(node.id()))
        .filter(it -> it.missedBy.size() == MISSES)
        .map(
            it ->
                new HealthProblem(
                    "storage node " + node.name(),
                    "sends heartbeats, but %s cannot connect to it at %s"
                        .formatted(String.join(", ", new TreeSet<>(it.missedBy)), it.address),
                    "its replicas still count as available, so do not drain other nodes",
                    "open that port in the firewall, or correct advertise and listen in its storage.yaml"));
  }

  synchronized void clear() {
    probed.clear();
  }
}
