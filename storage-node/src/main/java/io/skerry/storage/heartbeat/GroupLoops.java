package io.skerry.storage.heartbeat;

import io.skerry.daemon.heartbeat.LeaderClient;
import io.skerry.daemon.heartbeat.PersistedServerList;
import io.skerry.storage.chunk.Membership;
import io.skerry.storage.chunk.MembershipView;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.transfer.PeerChannels;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one {@link GroupHeartbeatLoop} for each metadata group in the membership.
public final class GroupLoops implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GroupLoops.class);
  private static final int MAX_GROUPS = 1_024;

  private final PeerChannels channels;
  private final PersistedServerList metadataServers;
  private final MembershipView membership;
  private final TaskExecutor desk;
  private final DataDirectory notes;
  private final Map<Integer, GroupLoop> loops = new ConcurrentHashMap<>();

  public GroupLoops(
      PeerChannels channels,
      PersistedServerList metadataServers,
      MembershipView membership,
      TaskExecutor desk,
      DataDirectory notes) {
    this.channels = channels;
    this.metadataServers = metadataServers;
    this.membership = membership;
    this.desk = desk;
    this.notes = notes;
  }

  /// Starts and stops loops to match the membership's groups.
  public void follow(Membership member) {
    for (int group : member.groups()) {
      if (loops.size() < MAX_GROUPS && !loops.containsKey(group)) {
        GroupLoop loop =
            new GroupLoop(
                group,
                new LeaderClient(channels::metadataChannel, metadataServers),
                membership,
                desk,
                new ProgressTokenFile(notes, group));
        loops.put(group, loop);
        loop.start();
        log.atInfo().addKeyValue("group", group).log("group heartbeats started");
      }
    }
    loops
        .entrySet()
        .removeIf(
            entry -> {
              boolean gone = !member.groups().contains(entry.getKey());
              if (gone) {
                entry.getValue().close();
              }
              return gone;
            });
  }

  /// Returns the number of task results not yet acknowledged by a leader.
  public int unreported() {
    return loops.values().stream().mapToInt(GroupLoop::unreported).sum();
  }

  @Override
  public void close() {
    loops.values().forEach(GroupLoop::close);
    loops.clear();
  }
}
