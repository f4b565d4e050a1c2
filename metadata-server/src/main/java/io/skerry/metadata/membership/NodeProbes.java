package io.skerry.metadata.membership;

import io.skerry.metadata.model.cluster.Node;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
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

/// Schedules connectivity probes between storage nodes (ADR 0027). A node behind a firewall or with
/// a wrong advertised address still sends heartbeats and fetches replicas, but cannot be read from.
public final class NodeProbes {
  private static final long PROBE_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(5);

  /// Delay before the first probe and after a failed one.
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(8);

  /// Extra delay before the same prober is reused, so that other probers are preferred.
  private static final long SAME_PROBER_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

  /// This many failures take longer than a node lease, so a dead node is marked down first.
  private static final int FAILURE_THRESHOLD = 3;

  private final LongSupplier nanoClock;
  private final Map<Integer, Target> targets = new HashMap<>();

  private static final class Target {
    private final String address;

    /// The probers of the most recent consecutive failures.
    private final Deque<String> failedProbers = new ArrayDeque<>();

    private String lastProber = "";
    private boolean pending;
    private long dueNanos;

    Target(String address, long dueNanos) {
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
      Target target = targets.get(node.id());
      if (node.role() != Role.STORAGE || !node.up()) {
        targets.remove(node.id());
      } else if (target == null || !target.address.equals(node.address())) {
        targets.put(node.id(), new Target(node.address(), now + RETRY_NANOS));
      } else if (now - target.dueNanos
              >= (target.lastProber.equals(prober) ? SAME_PROBER_DELAY_NANOS : 0)
          && !node.name().equals(prober)) {
        target.lastProber = prober;
        target.pending = true;
        target.dueNanos = now + RETRY_NANOS;
        return Optional.of(node);
      }
    }
    return Optional.empty();
  }

  /// Records a probe result. Unsolicited results are ignored.
  public synchronized void recordResult(String prober, int node, boolean reached) {
    Target target = targets.get(node);
    if (target == null || !target.pending || !target.lastProber.equals(prober)) {
      return;
    }
    target.pending = false;
    if (reached) {
      target.failedProbers.clear();
      target.dueNanos = nanoClock.getAsLong() + PROBE_INTERVAL_NANOS;
      return;
    }
    target.failedProbers.add(prober);
    if (target.failedProbers.size() > FAILURE_THRESHOLD) {
      target.failedProbers.remove();
    }
  }

  public synchronized Optional<HealthProblem> problem(Node node) {
    return Optional.ofNullable(targets.get(node.id()))
        .filter(target -> target.failedProbers.size() == FAILURE_THRESHOLD)
        .map(target ->
            new HealthProblem(
                ProblemCode.STORAGE_NODE_UNREACHABLE,
                Subject.storageNode(node.name()),
                "sends heartbeats, but %s cannot connect to it at %s"
                    .formatted(
                        String.join(", ", new TreeSet<>(target.failedProbers)), target.address),
                "its replicas still count as available, so do not drain other nodes",
                "open that port in the firewall, or correct advertise and listen in its"
                    + " storage.yaml"));
  }

  synchronized void clear() {
    targets.clear();
  }
}
