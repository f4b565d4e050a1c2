package io.skerry.metadata.maintenance.antientropy;

import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Optional;

/// A storage node's response to a {@link DigestProbe}.
///
/// @param chunks the individual chunks, if requested
/// @param until exclusive end of the range covered, if the response was truncated
public record DigestResult(
    long probeId, ChunkDigest digest, List<StoredChunk> chunks, Optional<ChunkId> until) {
  /// Maximum number of chunks listed in one response.
  public static final int MAX_LISTED = 512;

  public DigestResult {
    chunks = List.copyOf(chunks);
  }

  /// A chunk as stored on the node.
  public record StoredChunk(ChunkId chunk, int length, int checksum) {
    ChunkDigest digest() {
      return ChunkDigest.of(chunk, length, checksum);
    }
  }
}
