package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.model.Chunk;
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
  /// Maximum number of rows read per window.
  private static final int MAX_ROWS = 4_096;

  /// Maximum number of the placement group's committed chunks per window.
  private static final int MAX_CHUNKS = 1_024;

  /// A window with at most this many chunks is listed.
  private static final int MAX_NAMED = 128;

  private final int node;
  private final int pg;
  private ChunkId from = DigestProbe.FIRST;
  private Optional<Window> window = Optional.empty();
  private boolean ended;

  /// An ID range and the chunks that the node must store in it.
  ///
  /// @param last whether this is the final window
  private record Window(
      long number,
      ChunkId to,
      NavigableMap<ChunkId, Chunk> expected,
      List<ChunkId> except,
      boolean last,
      ExpectedChunks as) {
    boolean named() {
      return expected.size() <= MAX_NAMED;
    }
  }

  DifferenceSearch(int node, int pg) {
    this.node = node;
    this.pg = pg;
  }

  /// Returns whether the whole ID space has been searched.
  boolean ended() {
    return ended;
  }

  /// Discards the outstanding probe.
  void forget() {
    window = Optional.empty();
  }

  DigestProbe ask(DigestSnapshot now, NavigableSet<ChunkId> kept, long number) {
    Window next =
        window.map(open -> renumbered(open, number)).orElseGet(() -> open(now, kept, number));
    window = Optional.of(next);
    return new DigestProbe(number, pg, from, next.to(), false, next.named(), next.except());
  }

  private static Window renumbered(Window open, long number) {
    return new Window(number, open.to(), open.expected(), open.except(), open.last(), open.as());
  }

  private Window open(DigestSnapshot now, NavigableSet<ChunkId> kept, long number) {
    ChunkId to = now.bound();
    NavigableMap<ChunkId, Chunk> expected = new TreeMap<>();
    if (now.role(node, pg) == DigestSnapshot.Role.FULL) {
      List<Chunk> rows = now.rows().scan(Chunk.from(from), MAX_ROWS);
      expected = ExpectedChunks.byId(rows, pg);
      if (rows.size() == MAX_ROWS) {
        to = rows.get(MAX_ROWS - 1).id();
      }
      if (expected.size() > MAX_CHUNKS) {
        to = least(to, new ArrayList<>(expected.keySet()).get(MAX_CHUNKS));
      }
    }
    List<ChunkId> except =
        ExpectedChunks.unsettled(
            now, node, pg, new ExpectedChunks.Range(from, to, DigestProbe.MAX_EXCEPT), kept);
    if (except.size() > DigestProbe.MAX_EXCEPT) {
      to = except.get(DigestProbe.MAX_EXCEPT);
      except = except.subList(0, DigestProbe.MAX_EXCEPT);
    }
    NavigableMap<ChunkId, Chunk> inside = new TreeMap<>(expected.headMap(to, false));
    except.forEach(inside::remove);
    ExpectedChunks as =
        new ExpectedChunks(
            ChunkDigest.EMPTY, List.of(), now.book().removals().count(pg), now.epoch(pg));
    return new Window(number, to, inside, except, to.equals(now.bound()), as);
  }

  private static ChunkId least(ChunkId one, ChunkId other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /// Processes a response, ignoring it unless it matches the latest probe.
  ///
  /// @return the differences in the window, once they are known
  /// @throws InvalidDigestReplyException if a correct node could not have sent the response
  Optional<ChunkDifference> take(DigestSnapshot now, DigestResult response)
      throws InvalidDigestReplyException {
    Optional<Window> asked = window.filter(open -> open.number() == response.number());
    if (asked.isEmpty()) {
      return Optional.empty();
    }
    Window open = asked.get();
    ChunkId to = response.until().orElse(open.to());
    if (to.compareTo(from) <= 0 || to.compareTo(open.to()) > 0) {
      throw new InvalidDigestReplyException("response covers IDs outside the requested range");
    }
    NavigableMap<ChunkId, Chunk> expected = open.expected().headMap(to, false);
    ChunkDigest digest =
        expected.values().stream().map(Chunk::digest).reduce(ChunkDigest.EMPTY, ChunkDigest::plus);
    boolean whole = response.until().isEmpty();
    if (digest.equals(response.digest())) {
      pass(open, to, whole);
      return Optional.empty();
    }
    if (!open.as().stillHolds(now, pg)) {
      window = Optional.empty();
      return Optional.empty();
    }
    if (!open.named()) {
      halve(open, expected, to);
      return Optional.empty();
    }
    ChunkDifference finding = compare(expected, response, to);
    pass(open, to, whole);
    return Optional.of(finding);
  }

  private void pass(Window open, ChunkId to, boolean whole) {
    from = to;
    window = Optional.empty();
    ended = open.last() && whole;
  }

  private void halve(Window open, NavigableMap<ChunkId, Chunk> expected, ChunkId to) {
    List<ChunkId> ids = new ArrayList<>(expected.keySet());
    ChunkId middle = ids.size() < 2 ? to : ids.get(ids.size() / 2);
    window =
        Optional.of(
            new Window(
                0,
                middle,
                new TreeMap<>(expected.headMap(middle, false)),
                open.except().stream().filter(id -> id.compareTo(middle) < 0).toList(),
                open.last() && middle.equals(open.to()),
                open.as()));
  }

  private ChunkDifference compare(
      NavigableMap<ChunkId, Chunk> expected, DigestResult response, ChunkId to)
      throws InvalidDigestReplyException {
    NavigableMap<ChunkId, DigestResult.Held> held = new TreeMap<>();
    ChunkDigest digest = ChunkDigest.EMPTY;
    for (DigestResult.Held chunk : response.chunks()) {
      boolean inside = chunk.chunk().compareTo(from) >= 0 && chunk.chunk().compareTo(to) < 0;
      if (!inside || held.put(chunk.chunk(), chunk) != null) {
        throw new InvalidDigestReplyException("response lists duplicate chunks or chunks outside the requested range");
      }
      digest = digest.plus(chunk.digest());
    }
    if (!digest.equals(response.digest())) {
      throw new InvalidDigestReplyException("digest does not match the listed chunks");
    }
    List<ChunkId> lacking = new ArrayList<>();
    for (Chunk chunk : expected.values()) {
      DigestResult.Held there = held.remove(chunk.id());
      if (there == null || !there.digest().equals(chunk.digest())) {
        lacking.add(chunk.id());
      }
    }
    return new ChunkDifference(pg, lacking, List.copyOf(held.keySet()));
  }
}
