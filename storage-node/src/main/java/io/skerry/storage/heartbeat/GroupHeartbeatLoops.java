package io.skerry.storage.heartbeat;

import io.skerry.daemon.heartbeat.LeaderClient;
import io.skerry.daemon.heartbeat.PersistedServerList;
import io.skerry.storage.chunk.Membership;
import io.skerry.storage.chunk.MembershipView;
import io.skerry.storage.transfer.PeerChannels;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one {@link GroupHeartbeatLoop} for each metadata group in the membership.
public final class GroupHeartbeatLoops implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GroupHeartbeatLoops.class);
  private static final int MAX_GROUPS = 1_024;

  /// Standby connections are restored after a random number of updates below this one, so that the
  /// nodes do not all connect at once to a server that has just started.
  private static final int MAX_STANDBY_DELAY = 20;

  private final PeerChannels channels;
  private final PersistedServerList metadataServers;
  private final MembershipView membership;
  private final TaskExecutor executor;
  private final Map<Integer, GroupHeartbeatLoop> loops = new ConcurrentHashMap<>();
  private int standbyDelay;

  public GroupHeartbeatLoops(
      PeerChannels channels,
      PersistedServerList metadataServers,
      MembershipView membership,
      TaskExecutor executor) {
    this.channels = channels;
    this.metadataServers = metadataServers;
    this.membership = membership;
    this.executor = executor;
  }

  /// Starts and stops loops to match the membership's groups. Called after each heartbeat, by one
  /// thread.
  public void update(Membership member) {
    if (standbyDelay-- == 0) {
      standbyDelay = ThreadLocalRandom.current().nextInt(MAX_STANDBY_DELAY);
      connectToAllServers();
    }
    for (int group : member.groups()) {
      if (loops.size() < MAX_GROUPS && !loops.containsKey(group)) {
        GroupHeartbeatLoop loop =
            new GroupHeartbeatLoop(
                group,
                new LeaderClient(channels::metadataChannel, metadataServers),
                membership,
                executor);
        loops.put(group, loop);
        loop.start();
        log.atInfo().addKeyValue("group", group).log("group heartbeats started");
      }
    }
    loops.forEach((group, loop) -> {
      if (!member.groups().contains(group)) {
        loop.close();
        loops.remove(group);
      }
    });
  }

  /// Otherwise a new leader would face the TLS handshakes of all nodes while their leases run out.
  private void connectToAllServers() {
    for (String address : metadataServers.all()) {
      var _ = channels.metadataChannel(address).getState(/* requestConnection= */ true);
    }
  }

  /// Returns the number of task results not yet acknowledged by a leader.
  public int unreported() {
    return loops.values().stream().mapToInt(GroupHeartbeatLoop::unreported).sum();
  }

  @Override
  public void close() {
    loops.values().forEach(GroupHeartbeatLoop::close);
    loops.clear();
  }
}
