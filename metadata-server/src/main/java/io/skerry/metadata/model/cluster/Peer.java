package io.skerry.metadata.model.cluster;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.Role;
import java.nio.charset.StandardCharsets;

/// A metadata server and its desired Raft membership, which each metadata group's leader enforces.
/// Stored only in the root group. The row of a removed server remains, so that its certificate and
/// address are never accepted again.
///
/// @param address Raft `host:port`, which never changes; empty if the server was revoked before it
///   registered
/// @param joinAddress `host:port` of its join port
/// @param tieBreaker whether it hands leadership to another voter whenever it wins an election
public record Peer(
    String name,
    Node.Location location,
    String address,
    String joinAddress,
    State state,
    boolean tieBreaker)
    implements Row {
  /// Creates a server that may stay leader.
  public Peer(
      String name, Node.Location location, String address, String joinAddress, State state) {
    this(name, location, address, joinAddress, state, false);
  }

  /// The desired membership. The numbers are persisted.
  public enum State {
    /// A voter in every metadata group.
    SERVING(0),
    /// Being removed from every metadata group.
    LEAVING(1),
    /// Removed from every metadata group. Its name and address cannot be reused.
    REMOVED(2),
    /// A learner in every metadata group: it replicates all rows but does not vote.
    LEARNING(3),
    /// A voter that was previously a learner.
    PROMOTED(4);

    private final int number;

    State(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    /// @throws IllegalArgumentException if no state has this number
    public static State ofNumber(int number) {
      return EnumNumbers.find(values(), State::number, number, "metadata server state");
    }
  }

  public static RowKey<Peer> key(String name) {
    return new RowKey<>(Table.PEER, name.getBytes(StandardCharsets.UTF_8));
  }

  public static RowRange<Peer> all() {
    return RowRange.all(Table.PEER);
  }

  @Override
  public RowKey<Peer> key() {
    return key(name);
  }

  public Peer withState(State changed) {
    return new Peer(name, location, address, joinAddress, changed, tieBreaker);
  }

  /// Returns whether the server should be a voter.
  public boolean isVoter() {
    return state == State.SERVING || state == State.PROMOTED;
  }

  /// Returns whether the server should be a learner.
  public boolean isLearner() {
    return state == State.LEARNING;
  }

  /// Returns whether the server should remain in the cluster, as a voter or learner.
  public boolean isActive() {
    return isVoter() || isLearner();
  }

  /// Returns whether the server is still in the cluster, even if it is leaving.
  public boolean isMember() {
    return state != State.REMOVED;
  }

  /// Returns the principal name in the server's certificate.
  public String principal() {
    return Role.METADATA.label() + '/' + name;
  }
}
