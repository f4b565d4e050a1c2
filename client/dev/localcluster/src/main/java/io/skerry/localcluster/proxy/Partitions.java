package io.skerry.localcluster.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/// Tracks simulated network partitions and blocks the proxied connections that cross them.
/// Thread-safe.
public final class Partitions {
  private BiPredicate<String, String> blockedLinks = (_, _) -> false;

  /// Looks up the pids of the running nodes by name.
  public interface Processes {
    Map<String, Long> pids() throws IOException;
  }

  /// Starts a proxy in front of a node. While a calling node is partitioned from it, data and new
  /// connections stall without an error. Requires Linux.
  ///
  /// @param port the loopback port that the node advertises
  /// @param listenPort the loopback port on which the node listens
  /// @throws IOException if `port` is in use
  public FaultProxy proxy(String node, int port, int listenPort, Processes processes)
      throws IOException {
    return FaultProxy.start(
        port,
        new InetSocketAddress(InetAddress.getLoopbackAddress(), listenPort),
        callerPort -> {
          SocketOwners.Caller caller =
              SocketOwners.of(callerPort, port, processes.pids())
                  .orElseThrow(() -> new IOException("the caller has disconnected"));
          return () -> awaitConnected(caller.node(), node);
        });
  }

  /// Isolates exactly these nodes from all others. Bytes already in flight may still arrive.
  public void setIsolated(Set<String> blocked) {
    Set<String> nodes = Set.copyOf(blocked);
    setBlockedLinks((caller, callee) -> nodes.contains(caller) || nodes.contains(callee));
  }

  /// Blocks exactly the links for which the predicate holds, given the caller's and callee's names.
  public synchronized void setBlockedLinks(BiPredicate<String, String> blocked) {
    blockedLinks = blocked;
    notifyAll();
  }

  /// Blocks while the two ends are partitioned. Clients are never blocked, so they can observe both
  /// sides of a partition.
  synchronized void awaitConnected(Optional<String> caller, String callee)
      throws InterruptedException {
    while (isPartitioned(caller, callee)) {
      wait();
    }
  }

  synchronized boolean isPartitioned(Optional<String> caller, String callee) {
    return caller.isPresent()
        && !caller.get().equals(callee)
        && blockedLinks.test(caller.get(), callee);
  }
}
