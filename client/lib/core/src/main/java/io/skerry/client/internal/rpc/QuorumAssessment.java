package io.skerry.client.internal.rpc;

import io.skerry.client.admin.QuorumReport.Group;
import io.skerry.client.admin.QuorumReport.Replica;
import io.skerry.client.admin.QuorumReport.State;
import io.skerry.proto.rpc.DescribeServerReply;
import io.skerry.proto.rpc.GroupReplicaInfo;
import io.skerry.proto.rpc.NodeInfo;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.WireEnum;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Derives the state of each metadata group from the servers' descriptions. The verdict rests on
/// the connections between servers, so a client's slow or partial view is not taken for an outage.
final class QuorumAssessment {
  /// Several heartbeats at the default election timeout.
  private static final long RECENT_CONTACT_MILLIS = 1_000;

  private final Map<String, DescribeServerReply> replies = new TreeMap<>();
  private final Map<String, NodeInfo> nodes = new TreeMap<>();
  private final Map<Integer, List<View>> groups = new TreeMap<>();

  private record View(DescribeServerReply server, GroupReplicaInfo replica) {
    boolean reachesMajority(List<String> voters) {
      return voters.stream()
              .filter(it ->
                  it.equals(server.getAddress()) || server.getConnectedPeersList().contains(it))
              .count()
          > voters.size() / 2;
    }
  }

  /// @param received may contain several replies of a server that has several addresses
  QuorumAssessment(Collection<DescribeServerReply> received) {
    received.forEach(reply -> replies.put(reply.getAddress(), reply));
    for (DescribeServerReply reply : replies.values()) {
      for (NodeInfo node : reply.getNodesList()) {
        nodes.merge(node.getAddress(), node, (old, next) -> old.getSite().isEmpty() ? next : old);
      }
      for (GroupReplicaInfo replica : reply.getReplicasList()) {
        groups
            .computeIfAbsent(replica.getGroup(), id -> new ArrayList<>())
            .add(new View(reply, replica));
      }
    }
    groups
        .values()
        .forEach(
            views -> views.sort(Comparator.comparingLong(it -> -it.replica().getLastLogIndex())));
  }

  List<NodeInfo> nodes(Role role) {
    return nodes.values().stream()
        .filter(it -> it.getRole() == WireEnum.ROLE.encode(role))
        .sorted(Comparator.comparing(NodeInfo::getName))
        .toList();
  }

  Optional<DescribeServerReply> reply(String address) {
    return Optional.ofNullable(replies.get(address));
  }

  /// Returns whether the leader and a majority of every group have responded. The leader alone is
  /// not enough, because its lease outlasts its followers.
  boolean isConfirmed() {
    return !groups.isEmpty()
        && groups().stream()
            .allMatch(group ->
                group.state() == State.AVAILABLE
                    && group.replicas().stream()
                            .map(Replica::server)
                            .filter(group.voters()::contains)
                            .count()
                        > group.voters().size() / 2);
  }

  List<Group> groups() {
    return groups.values().stream().map(this::group).toList();
  }

  private Group group(List<View> views) {
    GroupReplicaInfo latest = views.get(0).replica();
    return new Group(
        latest.getGroup(),
        state(views, latest),
        latest.getVotersList().stream().map(this::name).sorted().toList(),
        views.stream().flatMap(it -> it.replica().getNamespacesList().stream()).distinct().toList(),
        views.stream().map(this::replica).toList());
  }

  private State state(List<View> views, GroupReplicaInfo latest) {
    if (views.stream().anyMatch(it -> it.replica().getLeading())) {
      return State.AVAILABLE;
    }
    List<String> voters = latest.getVotersList();
    boolean beingCreated = voters.isEmpty() && latest.getGroup() != 0;
    // A learner may reach voters that cannot reach each other, so voters take precedence.
    List<View> voting =
        views.stream().filter(it -> voters.contains(it.server().getAddress())).toList();
    boolean connected =
        (voting.size() > voters.size() / 2 ? voting : views)
            .stream().anyMatch(it -> it.reachesMajority(voters));
    return connected
            || beingCreated
            || views.stream().map(View::replica).anyMatch(this::followsSilentLeader)
        ? State.AWAITING_LEADER
        : State.NO_QUORUM;
  }

  /// Returns whether a replica hears from a leader that has not responded to this client.
  private boolean followsSilentLeader(GroupReplicaInfo replica) {
    return !replica.getLeader().isEmpty()
        && !replies.containsKey(replica.getLeader())
        && replica.hasLeaderContactMillisAgo()
        && replica.getLeaderContactMillisAgo() < RECENT_CONTACT_MILLIS;
  }

  private Replica replica(View view) {
    GroupReplicaInfo replica = view.replica();
    return new Replica(
        name(view.server().getAddress()),
        replica.getLastLogIndex(),
        Instant.ofEpochMilli(replica.getLogModifiedAtMillis()),
        replica.hasLeaderContactMillisAgo()
            ? Optional.of(Duration.ofMillis(replica.getLeaderContactMillisAgo()))
            : Optional.empty());
  }

  private String name(String address) {
    return Optional.ofNullable(nodes.get(address)).map(NodeInfo::getName).orElse(address);
  }
}
