package io.skerry.metadata.server;

import io.skerry.metadata.membership.RootDirectory;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.proto.types.FormatLevel;
import java.util.function.Consumer;

/// Keeps this server from rows that it would misread, or write again without what it does not know.
final class FormatCheck {
  private FormatCheck() {}

  /// @throws Refusal if this server does not support a cluster of this level
  static void require(int level) throws Refusal {
    int supported = FormatLevel.supported();
    if (supported < level) {
      throw new Refusal(FormatLevel.refusal(level, supported));
    }
  }

  /// The same for group 0 as it is here, and as it becomes: the server may be behind.
  static void follow(GroupReplica root, RootDirectory directory, Consumer<Throwable> fatal)
      throws Refusal {
    require(directory.current().formatLevel());
    root.onApplied(
        index -> {
          try {
            require(directory.current().formatLevel());
          } catch (Refusal e) {
            fatal.accept(e);
          }
        });
  }
}
