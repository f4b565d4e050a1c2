package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.PlacedChunk;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;

/// Finds the chunks on which a node and the metadata of a placement group disagree. Walks the ID
/// space in windows and bisects a window whose digest differs. Only windows that are small enough
/// are listed chunk by chunk.
final class DifferenceSearch {
  /// Maximum number of the placement group's committed chunks per window.
  private static final int MAX_CHUNKS = 1_024;

  /// A window with at most this many chunks is listed.
  private static final int MAX_LISTED = 128;

  private final int node;
  private final int pg;
  private ChunkId from = DigestProbe.FIRST;
  private Optional<Window> window = Optional.empty();
  private boolean finished;

  /// An ID range and the chunks that the node must store in it.
  ///
  /// @param last whether this is the final window
  private record Window(
      long probeId,
      ChunkId to,
      NavigableMap<ChunkId, PlacedChunk> expected,
      List<ChunkId> excluded,
      boolean last,
      ExpectedChunks baseline) {
    boolean shouldList() {
      return expected.size() <= MAX_LISTED;
    }

    Window withProbeId(long id) {
      return new Window(id, to, expected, excluded, last, baseline);
    }
  }

  DifferenceSearch(int node, int pg) {
    this.node = node;
    this.pg = pg;
  }

  /// Returns whether the whole ID space has been searched.
  boolean isFinished() {
    return finished;
  }

  /// Discards the outstanding probe.
  void cancelProbe() {
    window = Optional.empty();
  }

  DigestProbe nextProbe(DigestSnapshot snapshot, NavigableSet<ChunkId> retained, long probeId) {
    Window next =
        window
            .map(current -> current.withProbeId(probeId))
            .orElseGet(() -> openWindow(snapshot, retained, probeId));
    window = Optional.of(next);
    return new DigestProbe(probeId, pg, from, next.to(), false, next.shouldList(), next.excluded());
  }

  private Window openWindow(DigestSnapshot snapshot, NavigableSet<ChunkId> retained, long probeId) {
    ChunkId to = snapshot.bound();
    NavigableMap<ChunkId, PlacedChunk> expected = new TreeMap<>();
    if (snapshot.role(node, pg) == DigestSnapshot.Role.FULL) {
      RowRange<PlacedChunk> rest = PlacedChunk.of(pg).startingAt(PlacedChunk.key(pg, from));
      snapshot.rows().scan(rest, MAX_CHUNKS + 1).forEach(row -> expected.put(row.id(), row));
      if (expected.size() > MAX_CHUNKS) {
        to = min(to, expected.lastKey());
      }
    }
    List<ChunkId> excluded =
        ExpectedChunks.unsettled(
            snapshot,
            node,
            pg,
            new ExpectedChunks.Range(from, to, DigestProbe.MAX_EXCLUDED),
            retained);
    if (excluded.size() > DigestProbe.MAX_EXCLUDED) {
      to = excluded.get(DigestProbe.MAX_EXCLUDED);
      excluded = excluded.subList(0, DigestProbe.MAX_EXCLUDED);
    }
    NavigableMap<ChunkId, PlacedChunk> inside = new TreeMap<>(expected.headMap(to, false));
    excluded.forEach(inside::remove);
    ExpectedChunks baseline =
        new ExpectedChunks(
            ChunkDigest.EMPTY,
            List.of(),
            snapshot.tracker().removals().count(pg),
            snapshot.epoch(pg));
    return new Window(probeId, to, inside, excluded, to.equals(snapshot.bound()), baseline);
  }

  private static ChunkId min(ChunkId one, ChunkId other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /// Processes a response, ignoring it unless it matches the latest probe.
  ///
  /// @return the differences in the window, once they are known
  /// @throws InvalidDigestReplyException if a correct node could not have sent the response
  Optional<ChunkDifference> onResponse(DigestSnapshot snapshot, DigestResult response)
      throws InvalidDigestReplyException {
    Optional<Window> matching = window.filter(current -> current.probeId() == response.probeId());
    if (matching.isEmpty()) {
      return Optional.empty();
    }
    Window current = matching.get();
    ChunkId to = response.until().orElse(current.to());
    if (to.compareTo(from) <= 0 || to.compareTo(current.to()) > 0) {
      throw new InvalidDigestReplyException("response covers IDs outside the requested range");
    }
    NavigableMap<ChunkId, PlacedChunk> expected = current.expected().headMap(to, false);
    ChunkDigest digest =
        expected.values().stream()
            .map(PlacedChunk::digest)
            .reduce(ChunkDigest.EMPTY, ChunkDigest::plus);
    boolean complete = response.until().isEmpty();
    if (digest.equals(response.digest())) {
      advance(current, to, complete);
      return Optional.empty();
    }
    if (!current.baseline().isStillValid(snapshot, pg)) {
      window = Optional.empty();
      return Optional.empty();
    }
    if (!current.shouldList()) {
      bisect(current, expected, to);
      return Optional.empty();
    }
    ChunkDifference difference = compare(expected, response, to);
    advance(current, to, complete);
    return Optional.of(difference);
  }

  private void advance(Window current, ChunkId to, boolean complete) {
    from = to;
    window = Optional.empty();
    finished = current.last() && complete;
  }

  private void bisect(Window current, NavigableMap<ChunkId, PlacedChunk> expected, ChunkId to) {
    List<ChunkId> ids = new ArrayList<>(expected.keySet());
    ChunkId middle = ids.size() < 2 ? to : ids.get(ids.size() / 2);
    window =
        Optional.of(
            new Window(
                0,
                middle,
                new TreeMap<>(expected.headMap(middle, false)),
                current.excluded().stream().filter(id -> id.compareTo(middle) < 0).toList(),
                current.last() && middle.equals(current.to()),
                current.baseline()));
  }

  private ChunkDifference compare(
      NavigableMap<ChunkId, PlacedChunk> expected, DigestResult response, ChunkId to)
      throws InvalidDigestReplyException {
    NavigableMap<ChunkId, DigestResult.StoredChunk> stored = new TreeMap<>();
    ChunkDigest digest = ChunkDigest.EMPTY;
    for (DigestResult.StoredChunk chunk : response.chunks()) {
      boolean inside = chunk.chunk().compareTo(from) >= 0 && chunk.chunk().compareTo(to) < 0;
      if (!inside || stored.put(chunk.chunk(), chunk) != null) {
        throw new InvalidDigestReplyException(
            "response lists duplicate chunks or chunks outside the requested range");
      }
      digest = digest.plus(chunk.digest());
    }
    if (!digest.equals(response.digest())) {
      throw new InvalidDigestReplyException("digest does not match the listed chunks");
    }
    List<ChunkId> missing = new ArrayList<>();
    for (PlacedChunk chunk : expected.values()) {
      DigestResult.StoredChunk actual = stored.remove(chunk.id());
      if (actual == null || !actual.digest().equals(chunk.digest())) {
        missing.add(chunk.id());
      }
    }
    return new ChunkDifference(pg, missing, List.copyOf(stored.keySet()));
  }
}
