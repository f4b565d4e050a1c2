package io.skerry.client.admin;

import io.skerry.proto.types.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Which metadata groups have a quorum, according to the servers that this client can reach.
///
/// @param servers metadata servers and storage nodes; complete only if a group is not available
/// @param groups the metadata groups, root group first; empty if no server described its state
public record QuorumReport(List<Server> servers, List<Group> groups) {
  public QuorumReport {
    servers = List.copyOf(servers);
    groups = List.copyOf(groups);
  }

  /// Returns the groups without a quorum.
  public List<Group> lostGroups() {
    return groups.stream().filter(group -> group.state() == State.NO_QUORUM).toList();
  }

  /// Returns whether a group has no quorum or no metadata server responded.
  public boolean isOutage() {
    return !lostGroups().isEmpty() || groups.isEmpty();
  }

  /// Returns whether the leader of the root group responded.
  public boolean isRootAvailable() {
    return !groups.isEmpty() && groups.get(0).state() == State.AVAILABLE;
  }

  /// The state of a metadata group.
  public enum State {
    /// The leader responded, and a majority of the voters follows it.
    AVAILABLE,
    /// A majority seems to be connected, but is holding an election or its leader did not respond.
    AWAITING_LEADER,
    /// No responding server is in contact with a leader or with a majority of the voters.
    NO_QUORUM
  }

  /// A metadata server or storage node.
  ///
  /// @param name the node name, or the address if the name is unknown
  /// @param site empty if unknown
  /// @param address `host:port`
  /// @param failure why this client cannot reach the server; empty if it can
  /// @param dataDir a metadata server's data directory; disclosed only to administrators
  /// @param masterKeyFile the path of its master key; disclosed only to administrators
  public record Server(
      String name,
      Role role,
      String site,
      String address,
      Optional<String> failure,
      Optional<String> dataDir,
      Optional<String> masterKeyFile) {
    /// Returns whether this client can reach the server.
    public boolean reachable() {
      return failure.isEmpty();
    }
  }

  /// A metadata group.
  ///
  /// @param group the ID; 0 is the root group, on which all namespaces depend
  /// @param voters server names, according to the replica with the longest log
  /// @param namespaces the namespaces that the group is known to store
  /// @param replicas the replicas on the responding servers, longest log first
  public record Group(
      int group,
      State state,
      List<String> voters,
      List<String> namespaces,
      List<Replica> replicas) {
    public Group {
      voters = List.copyOf(voters);
      namespaces = List.copyOf(namespaces);
      replicas = List.copyOf(replicas);
    }
  }

  /// How current one server's replica is.
  ///
  /// @param server the server's name
  /// @param lastLogIndex the index of the last Raft entry that it has received
  /// @param logModifiedAt when it last wrote its log, by its own clock
  /// @param leaderContactAgo time since it last led or followed; empty if not since it started
  public record Replica(
      String server,
      long lastLogIndex,
      Instant logModifiedAt,
      Optional<Duration> leaderContactAgo) {}
}
