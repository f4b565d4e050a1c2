package io.skerry.proto.types;

/// Whether a server is running, according to the leader of the root group.
public enum NodeState implements Labeled {
  /// The server sends heartbeats.
  UP,
  /// The server has stopped, or its heartbeats are overdue.
  DOWN;

  @Override
  public String toString() {
    return label();
  }
}
