package io.skerry.metadata.command.erasure;

import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErasureScheme;
import java.util.List;
import java.util.Optional;

/// The order to write anew what lies in fragments of another coding than a namespace has now (ADR
/// 0145).
///
/// @param wanted empty: copies
public record Transcode(int namespace, Optional<ErasureScheme> wanted) {
  /// As it would be for a namespace.
  public static Transcode of(Namespace namespace) {
    return new Transcode(
        namespace.id(), namespace.policy().coding().map(Namespace.CodingRule::coding));
  }

  /// Those that are under way in a group, by namespace.
  public static List<Transcode> all(StateReader state) {
    return state.scan(Counter.of(Counter.Kind.RECODING), Integer.MAX_VALUE).stream()
        .map(row -> of(state.get(Namespace.key(row.scope())).orElseThrow()))
        .toList();
  }

  /// At the last count; 0 if it is not under way.
  public long bytesLeft(StateReader state) {
    return state.get(Counter.key(Counter.Kind.RECODING, namespace)).map(Counter::last).orElse(0L);
  }

  /// Whether a chunk is to go. No worker can write anew what only a backup has, or what was erased.
  public boolean replaces(StateReader state, Chunk chunk) {
    return chunk.namespace() == namespace
        && chunk.coded().isPresent()
        && !chunk.coded().map(Chunk.Coded::coding).equals(wanted)
        && chunk.liveBytes() > 0
        && !FileKeys.lost(state, namespace, chunk.fileKey());
  }

  /// Whether the namespace has this coding, as far as its group knows.
  boolean present(StateReader state) {
    return state.get(Namespace.key(namespace)).map(Transcode::of).filter(this::equals).isPresent();
  }

  /// @param bytes 0 ends it
  void leave(Overlay state, long bytes) {
    if (bytes == 0) {
      state.delete(Counter.key(Counter.Kind.RECODING, namespace));
    } else {
      state.put(new Counter(Counter.Kind.RECODING, namespace, bytes));
    }
  }
}
