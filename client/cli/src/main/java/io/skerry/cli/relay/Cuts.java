package io.skerry.cli.relay;

import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/// The nodes that are cut off now, and the place where connections wait while they are.
public final class Cuts {
  private BiPredicate<String, String> broken = (_, _) -> false;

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
