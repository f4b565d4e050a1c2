package io.skerry.proto.types;

/// What an administrator has asked of a server, whether it is up or down.
public enum AdminState implements Labeled {
  /// In normal service. A metadata server in this state is a voter.
  SERVING,
  /// A storage node whose data is being moved to other nodes.
  DRAINING,
  /// A storage node that may be down for a limited time without its data being re-replicated.
  MAINTENANCE,
  /// A metadata server that does not yet have its assigned role in every metadata group.
  JOINING,
  /// A metadata server that replicates the metadata but does not vote.
  LEARNER,
  /// A metadata server that votes but never stays leader.
  TIE_BREAKER,
  /// A metadata server that is being removed.
  LEAVING,
  /// A node that has left the cluster. Such nodes are not listed.
  REMOVED;

  @Override
  public String toString() {
    return label();
  }
}
