package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import io.skerry.proto.stored.ReplicaStatus;

/// Decides with which peers a replica takes part in Raft (ADR 0055). Thread-safe.
public interface PeerGate {
  /// Returns whether log entries and snapshots may pass to and from a peer. Does not block.
  boolean admits(String peer);

  /// Returns whether this replica may send a vote request to a peer, or process one from it. Does
  /// not block.
  boolean admitsVote(String peer, RequestVoteRequest request);

  /// Processes the status of a peer and returns that of this replica. May read the disk.
  ReplicaStatus exchange(ReplicaStatus status);
}
