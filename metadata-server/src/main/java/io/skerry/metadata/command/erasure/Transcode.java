package io.skerry.metadata.command.erasure;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErasureScheme;
import java.util.List;
import java.util.Optional;

/// A task that rewrites a namespace's erasure-coded data whose scheme differs from the current
/// policy (ADR 0019).
///
/// @param targetScheme empty to convert to replicas
public record Transcode(int namespace, Optional<ErasureScheme> targetScheme) {
  /// Returns a transcode to the namespace's current scheme.
  public static Transcode of(Namespace namespace) {
    return new Transcode(
        namespace.id(), namespace.policy().erasureRule().map(Namespace.ErasureRule::scheme));
  }

  /// Returns the metadata group's running transcodes, ordered by namespace.
  public static List<Transcode> all(StateReader state) {
    return state.scanAll(Counter.of(Counter.Kind.TRANSCODE_REMAINING)).stream()
        .map(row -> of(state.get(Namespace.key(row.scope())).orElseThrow()))
        .toList();
  }

  /// Returns the bytes left at the last count, or 0 if the transcode is not running.
  public long bytesLeft(StateReader state) {
    return state.counter(Counter.Kind.TRANSCODE_REMAINING, namespace);
  }

  /// Returns whether a chunk must be rewritten. Workers cannot rewrite chunks that only history or
  /// a backup references, or whose key is destroyed.
  public boolean replaces(StateReader state, Chunk chunk) {
    return chunk.namespace() == namespace
        && chunk.shardSet().isPresent()
        && !chunk.shardSet().map(Chunk.ShardSet::scheme).equals(targetScheme)
        && chunk.liveBytes() > chunk.historyBytes()
        && !FileKeys.isDestroyed(state, namespace, chunk.fileKey());
  }

  /// Returns whether the target scheme matches the namespace's policy in this state.
  boolean isCurrent(StateReader state) {
    return state.get(Namespace.key(namespace)).map(Transcode::of).filter(this::equals).isPresent();
  }

  /// @param bytes 0 ends the transcode
  void setBytesLeft(Overlay state, long bytes) {
    if (bytes == 0) {
      state.delete(Counter.key(Counter.Kind.TRANSCODE_REMAINING, namespace));
    } else {
      state.put(new Counter(Counter.Kind.TRANSCODE_REMAINING, namespace, bytes));
    }
  }
}
