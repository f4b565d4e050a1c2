package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.StateReader;

/// A metadata group's capacity for inline file data.
///
/// @param replicas number of servers that have persisted a log entry when it commits
/// @param bytes maximum total size of inline data
public record InlineCapacity(int replicas, long bytes) {
  /// Disables inlining.
  public static final InlineCapacity NONE = new InlineCapacity(0, 0);

  /// Returns the current size limit for inline files, or 0 if inlining is unavailable. The policy's
  /// `minReplicas` applies to metadata servers as it does to storage nodes.
  public int maxFileBytes(StateReader state, Namespace.Policy policy) {
    return replicas >= policy.minReplicas() && used(state) + policy.inlineBytes() <= bytes
        ? policy.inlineBytes()
        : 0;
  }

  private static long used(StateReader state) {
    return state.counter(Counter.Kind.INLINE_BYTES, 0);
  }
}
