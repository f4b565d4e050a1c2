package io.skerry.metadata.leader;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.LeadershipTransfer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Transfers leadership at the start of shutdown, while this server can still replicate its last
/// entries, vote for the successor and redirect clients.
public final class StepDownOnShutdown implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StepDownOnShutdown.class);

  /// Waiting longer gains nothing over a regular election.
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /// Keeps the port open so that in-flight requests are redirected instead of failing to connect.
  private static final Duration LINGER = Duration.ofMillis(300);

  private static final Duration POLL = Duration.ofMillis(20);

  private final String self;
  private final List<GroupReplica> replicas = new CopyOnWriteArrayList<>();

  /// @param self address of this server
  public StepDownOnShutdown(LocalGroups groups, String self) {
    this.self = self;
    groups.prepare(replicas::add);
  }

  @Override
  public void close() {
    // Transfer the root group first and separately. File operations do not wait for it, and the
    // data group elections then have the CPU to themselves.
    List<GroupReplica> all = List.copyOf(replicas);
    boolean led = all.stream().anyMatch(GroupReplica::leading);
    handOver(all.subList(0, 1));
    handOver(all.subList(1, all.size()));
    if (led && all.stream().allMatch(this::follows)) {
      LockSupport.parkNanos(LINGER.toNanos());
    }
  }

  private void handOver(List<GroupReplica> groups) {
    List<GroupReplica> changing = new ArrayList<>();
    List<CompletableFuture<Void>> asked = new ArrayList<>();
    for (GroupReplica replica : groups) {
      successor(replica)
          .ifPresent(
              address -> {
                asked.add(replica.succession().handOver(address));
                changing.add(replica);
              });
    }
    asked.forEach(CompletableFuture::join);
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!changing.stream().allMatch(this::follows) && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(POLL.toNanos());
    }
    for (GroupReplica replica : changing) {
      if (follows(replica)) {
        LOG.info("group {}: leadership transferred before shutdown", replica.group());
      } else {
        LOG.warn("group {}: leadership transfer not confirmed before shutdown", replica.group());
      }
    }
  }

  /// Returns empty unless this server is the leader and a quorum remains without it. Chooses the
  /// most up-to-date voter only if all voters are reachable, since it might be down otherwise.
  private Optional<String> successor(GroupReplica replica) {
    List<String> others = replica.reachable().stream().filter(it -> !it.equals(self)).toList();
    int voters = replica.members().size();
    return others.size() <= voters / 2
        ? Optional.empty()
        : Optional.of(
            others.size() == voters - 1 ? LeadershipTransfer.FURTHEST : others.getFirst());
  }

  private boolean follows(GroupReplica replica) {
    return replica.leaderAddress().filter(leader -> !leader.equals(self)).isPresent();
  }
}
