package io.skerry.metadata.rules.chunk;

import java.util.List;

/// A writer's request for chunk IDs.
///
/// @param session the session that will own the chunks
/// @param seed random value from the leader that selects the placement groups
/// @param avoidNodes nodes that the writer could not reach
/// @param mapVersion the root group's cluster map version as known to the leader; a lack of nodes
///   is retryable while the data group's map is older
/// @param allowInline whether the writer accepts chunks that can only be stored inline
/// @param inlineCount how many of the leading chunks are for inline data and need no placement
public record AllocationRequest(
    long session,
    int count,
    long seed,
    List<Integer> avoidNodes,
    long mapVersion,
    boolean allowInline,
    int inlineCount) {
  public AllocationRequest {
    avoidNodes = List.copyOf(avoidNodes);
  }

  /// Creates a request for chunks on storage nodes.
  public AllocationRequest(
      long session, int count, long seed, List<Integer> avoidNodes, long mapVersion) {
    this(session, count, seed, avoidNodes, mapVersion, /* allowInline= */ false);
  }

  /// Creates a request that places every chunk if possible.
  public AllocationRequest(
      long session,
      int count,
      long seed,
      List<Integer> avoidNodes,
      long mapVersion,
      boolean allowInline) {
    this(session, count, seed, avoidNodes, mapVersion, allowInline, 0);
  }

  public AllocationRequest withInlineCount(int changed) {
    return new AllocationRequest(
        session, count, seed, avoidNodes, mapVersion, allowInline, changed);
  }
}
