package io.skerry.localcluster.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/// The nodes that are cut off now, and the place where connections wait while they are.
public final class Cuts {
  private BiPredicate<String, String> broken = (_, _) -> false;

  /// Looks up the pids of the running nodes by name.
  public interface Processes {
    Map<String, Long> now() throws IOException;
  }

  /// Starts a proxy in front of a node. While the calling node is cut off from it, data and new
  /// connections stall without an error. Needs Linux.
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
          Callers.Caller caller =
              Callers.of(callerPort, port, processes.now())
                  .orElseThrow(() -> new IOException("the caller has disconnected"));
          return () -> await(caller.node(), node);
        });
  }

  /// Nothing more passes between these nodes and all others when this returns, but for bytes that
  /// were on their way already.
  public void set(Set<String> cut) {
    Set<String> nodes = Set.copyOf(cut);
    setLines((caller, called) -> nodes.contains(caller) || nodes.contains(called));
  }

  /// The same for single lines, by the names of who calls and who is called.
  public synchronized void setLines(BiPredicate<String, String> cut) {
    broken = cut;
    notifyAll();
  }

  /// Waits while the two ends are cut off from each other. A caller that is no node always passes:
  /// people can look at both halves of a broken network.
  synchronized void await(Optional<String> caller, String called) throws InterruptedException {
    while (apart(caller, called)) {
      wait();
    }
  }

  synchronized boolean apart(Optional<String> caller, String called) {
    return caller.isPresent() && !caller.get().equals(called) && broken.test(caller.get(), called);
  }
}
