package io.skerry.sync.namespace;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.parallel.ForkGroup;
import io.skerry.sync.internal.cluster.ClusterErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;

/// Runs recursive walks of namespaces, in which each directory forks a task per entry.
final class TreeWalks {
  private static final int THREADS = 32;

  private TreeWalks() {}

  static ForkGroup newGroup() {
    return new ForkGroup(
        THREADS, ForkGroup.Option.INTERRUPT_ON_FAILURE, ForkGroup.Option.DEEP_STACK);
  }

  /// Runs a walk and translates its first failure, which concerns the whole tree.
  static void run(ForkGroup group, ForkGroup.Task root) throws IOException {
    try {
      try {
        group.run(root);
      } catch (UncheckedIOException e) {
        throw Objects.requireNonNull(e.getCause());
      }
    } catch (SkerryException e) {
      throw ClusterErrors.ofRoot(e);
    }
  }
}
