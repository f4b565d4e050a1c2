package io.skerry.sync.internal.endpoint;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The pieces of content that has been split before, which spare a [Chunker] work. Immutable.
///
/// Where a piece ends depends only on its own bytes, so the same bytes form the same piece after
/// any cut point. The last piece is left out, because the end of the content has cut it short.
public final class PieceIndex {
  /// The index of unknown content.
  public static final PieceIndex EMPTY = new PieceIndex(Layout.EMPTY);

  private final List<Layout.Segment> pieces;
  private final long[] offsets;
  private final Map<Digest, Layout.Segment> successors = new HashMap<>();

  /// Indexes a layout that a [Chunker] has produced.
  public PieceIndex(Layout layout) {
    pieces = layout.segments().subList(0, Math.max(0, layout.segments().size() - 1));
    offsets = new long[pieces.size()];
    for (int i = 1; i < offsets.length; i++) {
      offsets[i] = offsets[i - 1] + pieces.get(i - 1).length();
      successors.put(pieces.get(i - 1).object(), pieces.get(i));
    }
  }

  /// Returns the piece that starts at a byte offset.
  Optional<Layout.Segment> at(long offset) {
    int index = Arrays.binarySearch(offsets, offset);
    return index < 0 ? Optional.empty() : Optional.of(pieces.get(index));
  }

  /// Returns a piece that has followed `piece`.
  Optional<Layout.Segment> after(Layout.Segment piece) {
    return Optional.ofNullable(successors.get(piece.object()));
  }
}
