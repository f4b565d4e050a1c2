package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.option.NodeOptions;
import io.skerry.metadata.raft.lease.LeaderLeaseTracker;
import java.util.List;
import java.util.function.Supplier;

/// Options of a node that also say which transport it uses. JRaft knows one transport factory for
/// the whole JVM; this is how a node among several finds its own.
public final class TransportOptions extends NodeOptions {
  private final RaftTransport transport;
  private final LeaderLeaseTracker lease;
  private final Supplier<List<String>> others;

  /// @param lease where the transport writes down what this node's lease depends on
  /// @param others addresses of all voters but this node
  public TransportOptions(
      RaftTransport transport, LeaderLeaseTracker lease, Supplier<List<String>> others) {
    this.others = others;
    this.transport = transport;
    this.lease = lease;
  }

  RaftTransport transport() {
    return transport;
  }

  LeaderLeaseTracker lease() {
    return lease;
  }

  Supplier<List<String>> others() {
    return others;
  }
}
