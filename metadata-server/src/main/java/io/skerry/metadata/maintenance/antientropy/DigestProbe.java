package io.skerry.metadata.maintenance.antientropy;

import io.skerry.proto.types.ChunkId;
import java.util.List;

/// Requests the digest of a storage node's chunks in one placement group.
///
/// @param id echoed in the response; never reused, even across leaders
/// @param from start of the chunk ID range, inclusive
/// @param to end of the range, exclusive
/// @param whole whether the range starts at the lowest possible ID
/// @param list whether the response must also list the chunks
/// @param excluded IDs to omit because the node may or may not store them
public record DigestProbe(
    long id,
    int pg,
    ChunkId from,
    ChunkId to,
    boolean whole,
    boolean list,
    List<ChunkId> excluded) {
  /// Maximum number of excluded IDs in a regular probe.
  public static final int MAX_EXCLUDED = 1_024;

  /// Maximum number of excluded IDs in a large probe, which is expensive for both sides and rare.
  static final int MAX_LARGE_EXCLUDED = 8_192;

  /// The lowest possible chunk ID.
  static final ChunkId FIRST = new ChunkId(0, 0);

  public DigestProbe {
    excluded = List.copyOf(excluded);
  }
}
