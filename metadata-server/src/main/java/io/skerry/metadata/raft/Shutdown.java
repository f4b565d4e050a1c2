package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Node;
import java.time.Duration;

/// Stops a node with a deadline, which JRaft has none of.
final class Shutdown {
  private Shutdown() {}

  /// @return whether it has stopped in time
  static boolean within(Duration timeout, Node node) {
    node.shutdown();
    Thread waiter = Thread.ofPlatform().daemon().name("raft-join").start(() -> join(node));
    try {
      return waiter.join(timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static void join(Node node) {
    try {
      node.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
