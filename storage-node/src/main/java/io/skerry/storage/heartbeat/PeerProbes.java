package io.skerry.storage.heartbeat;

import io.grpc.ConnectivityState;
import io.skerry.proto.rpc.NodeAddress;
import io.skerry.proto.rpc.ProbeResult;
import io.skerry.proto.types.Role;
import io.skerry.storage.transfer.PeerChannels;
import io.skerry.transport.security.ServerNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Probes connectivity to other storage nodes at the leader's request (ADR 0027). Never blocks:
/// each heartbeat polls the connection states. A heartbeat starts at most one probe and collects
/// one result, which bounds their number.
final class PeerProbes {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final PeerChannels channels;
  private final LongSupplier nanoClock;
  private final List<Probe> running = new ArrayList<>();

  private record Probe(NodeAddress target, long startNanos) {}

  PeerProbes(PeerChannels channels, LongSupplier nanoClock) {
    this.channels = channels;
    this.nanoClock = nanoClock;
  }

  synchronized void start(NodeAddress target) {
    running.add(new Probe(target, nanoClock.getAsLong()));
    var _ = tryConnect(target);
  }

  /// Removes and returns the result of one finished probe, if any.
  synchronized Optional<ProbeResult> pollResult() {
    for (Probe probe : List.copyOf(running)) {
      boolean reached = tryConnect(probe.target());
      if (reached || nanoClock.getAsLong() - probe.startNanos() > TIMEOUT_NANOS) {
        running.remove(probe);
        return Optional.of(
            ProbeResult.newBuilder()
                .setNode(probe.target().getNode())
                .setReachable(reached)
                .build());
      }
    }
    return Optional.empty();
  }

  private boolean tryConnect(NodeAddress target) {
    try {
      return channels
              .channel(target.getAddress(), ServerNames.ofNode(Role.STORAGE, target.getName()))
              .getState(/* requestConnection= */ true)
          == ConnectivityState.READY;
    } catch (IllegalArgumentException e) {
      return false; // malformed address
    }
  }
}
