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

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final String self;
  private final List<GroupReplica> replicas = new CopyOnWriteArrayList<>();

  /// @param self address of this server
  public StepDownOnShutdown(LocalGroups groups, String self) {
    this.self = self;
    groups.addInitializer(replicas::add);
  }

  @Override
  public void close() {
    // Transfer the root group first and separately. File operations do not wait for it, and the
    // data group elections then have the CPU to themselves.
    List<GroupReplica> all = List.copyOf(replicas);
    boolean wasLeader = all.stream().anyMatch(GroupReplica::isLeader);
    transferLeadership(all.subList(0, 1));
    transferLeadership(all.subList(1, all.size()));
    if (wasLeader && all.stream().allMatch(this::hasOtherLeader)) {
      LockSupport.parkNanos(LINGER.toNanos());
    }
  }

  private void transferLeadership(List<GroupReplica> groups) {
    List<GroupReplica> transferring = new ArrayList<>();
    List<CompletableFuture<Void>> requests = new ArrayList<>();
    for (GroupReplica replica : groups) {
      successor(replica)
          .ifPresent(address -> {
            requests.add(replica.leadership().transferTo(address));
            transferring.add(replica);
          });
    }
    requests.forEach(CompletableFuture::join);
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!transferring.stream().allMatch(this::hasOtherLeader)
        && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    for (GroupReplica replica : transferring) {
      if (hasOtherLeader(replica)) {
        LOG.info("group {}: leadership transferred before shutdown", replica.group());
      } else {
        LOG.warn("group {}: leadership transfer not confirmed before shutdown", replica.group());
      }
    }
  }

  /// Returns empty unless this server is the leader and a quorum remains without it. Chooses the
  /// most up-to-date voter only if all voters are reachable, since it might be down otherwise.
  private Optional<String> successor(GroupReplica replica) {
    List<String> others =
        replica.reachableVoters().stream().filter(it -> !it.equals(self)).toList();
    int voters = replica.voters().size();
    return others.size() <= voters / 2
        ? Optional.empty()
        : Optional.of(
            others.size() == voters - 1 ? LeadershipTransfer.MOST_UP_TO_DATE : others.getFirst());
  }

  private boolean hasOtherLeader(GroupReplica replica) {
    return replica.leaderAddress().filter(leader -> !leader.equals(self)).isPresent();
  }
}
