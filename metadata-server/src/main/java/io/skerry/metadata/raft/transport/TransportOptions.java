package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.option.NodeOptions;
import io.skerry.metadata.raft.lease.LeaderLeaseTracker;
import java.util.List;
import java.util.function.Supplier;

/// Node options that also carry the node's transport. JRaft's RPC factory is JVM-wide, so per-node
/// dependencies must be passed through the options.
public final class TransportOptions extends NodeOptions {
  private final RaftTransport transport;
  private final LeaderLeaseTracker lease;
  private final Supplier<List<String>> otherVoters;

  /// @param lease the tracker in which the transport records this node's messages
  /// @param otherVoters supplies the addresses of all voters except this node
  public TransportOptions(
      RaftTransport transport, LeaderLeaseTracker lease, Supplier<List<String>> otherVoters) {
    this.otherVoters = otherVoters;
    this.transport = transport;
    this.lease = lease;
  }

  RaftTransport transport() {
    return transport;
  }

  LeaderLeaseTracker lease() {
    return lease;
  }

  Supplier<List<String>> otherVoters() {
    return otherVoters;
  }
}
