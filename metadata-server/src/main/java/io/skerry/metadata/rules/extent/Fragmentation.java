package io.skerry.metadata.rules.extent;

import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.CompactionCandidate;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Derives compaction candidates from the extents that a command changes. A region is marked if
/// there are many small extents near a write, or if one of its chunks becomes mostly dead. Only
/// every 16th version of a file is checked for small extents, which keeps the overhead on writes
/// negligible.
public final class Fragmentation {
  private static final int LOOK_EVERY = 16;

  /// Number of consecutive small extents that makes a region a candidate.
  private static final int PIECES = 32;

  /// Excess of dead over live bytes in a chunk that makes a region a candidate.
  private static final long DEAD_BYTES = 512L << 10;

  /// Backpressure: a region with more extents than this (about 3 KiB each) accepts only one
  /// fragmenting write per {@link #THROTTLE_MILLIS}, so that compaction can keep up.
  static final int PIECES_MANY = 20_000;

  private static final int PAUSE_MILLIS = 50;

  private final Map<RowKey<CompactionCandidate>, Growth> areas = new TreeMap<>();

  /// For each affected chunk, one extent that referenced it before the command.
  private final Map<ChunkId, Extent> before = new TreeMap<>();

  /// A command's effect on a region: the change in extent count and the first small extent added.
  private static final class Growth {
    final CompactionCandidate area;
    int more;
    Optional<Extent> small = Optional.empty();

    Growth(Extent extent) {
      area =
          new CompactionCandidate(
              extent.namespace(),
              extent.inode(),
              CompactionCandidate.areaOf(extent.offset()),
              0,
              0);
    }
  }

  /// Records that an extent was added, modified or deleted.
  public void changed(Optional<Extent> was, Optional<Extent> now) {
    if (was.equals(now)) {
      return;
    }
    was.ifPresent(extent -> before.put(extent.chunk(), extent));
    Growth growth = growth(now.or(() -> was).orElseThrow());
    growth.more += (now.isPresent() ? 1 : 0) - (was.isPresent() ? 1 : 0);
    if (growth.small.isEmpty()) {
      growth.small = now.filter(extent -> extent.length() < CompactionRange.PIECE_BYTES);
    }
  }

  private Growth growth(Extent extent) {
    RowKey<CompactionCandidate> key =
        CompactionCandidate.key(
            extent.namespace(), extent.inode(), CompactionCandidate.areaOf(extent.offset()));
    return areas.computeIfAbsent(key, any -> new Growth(extent));
  }

  /// Writes the compaction candidates.
  ///
  /// @param base the state before the command
  /// @return a RETRY outcome if the command is throttled
  public Optional<Outcome> mark(Overlay own, StateReader below) {
    for (Growth growth : areas.values()) {
      RowKey<Inode> key = Inode.key(growth.area.namespace(), growth.area.inode());
      Optional<Inode> file = own.get(key).or(() -> below.get(key));
      boolean many = Math.abs(growth.more) >= LOOK_EVERY;
      if (file.isPresent() && (many || file.get().version() >= LOOK_EVERY)) {
        if (own.get(key).filter(Inode::usable).isEmpty()) {
          own.get(growth.area.key()).ifPresent(mark -> own.delete(mark.key()));
        } else if (mark(own, file.get(), growth)) {
          return Optional.of(tooMany());
        }
      }
    }
    markDead(own, below);
    return Optional.empty();
  }

  private static Outcome tooMany() {
    return Outcome.rejected(
        ErrorCode.RETRY,
        "this part of the file is heavily fragmented; writes are limited to one every "
            + PAUSE_MILLIS
            + " ms until it has been compacted");
  }

  /// @return whether the write must be throttled
  private static boolean mark(Overlay own, Inode file, Growth growth) {
    long now = TimeUnit.NANOSECONDS.toMillis(file.times().ctimeNanos());
    Optional<CompactionCandidate> known = own.get(growth.area.key());
    if (known.isPresent()) {
      return growth.more != 0 && grown(own, known.get(), growth.more, now);
    }
    boolean looks = growth.more >= LOOK_EVERY || file.version() % LOOK_EVERY == 0;
    if (looks && growth.small.filter(small -> crowded(own, small)).isPresent()) {
      own.put(growth.area.withPieces(PIECES, now));
    }
    return false;
  }

  private static boolean grown(Overlay own, CompactionCandidate area, int more, long now) {
    // the clock may step back
    boolean justNow = Math.abs(now - area.grownMillis()) < PAUSE_MILLIS; 
    if (more > 0 && area.pieces() > PIECES_MANY && justNow) {
      return true;
    }
    own.put(
        area.withPieces(Math.max(0, area.pieces() + more), more > 0 ? now : area.grownMillis()));
    return false;
  }

  /// Checks the neighborhood of a small extent, estimating how far to look back from its length.
  private static boolean crowded(StateReader state, Extent small) {
    long back = small.offset() - 2L * PIECES * small.length();
    long from = Math.max(CompactionCandidate.areaOf(small.offset()), back);
    List<Extent> near = state.scan(Extent.from(small.namespace(), small.inode(), from), 3 * PIECES);
    return CompactionRange.crowded(near, PIECES);
  }

  /// Marks the regions in which this command made a chunk mostly dead.
  private void markDead(Overlay own, StateReader below) {
    for (Optional<Row> row : List.copyOf(own.changed(Table.CHUNK).values())) {
      if (!(row.orElse(null) instanceof Chunk chunk && mostlyDead(chunk))) {
        continue;
      }
      Optional<Extent> lost = Optional.ofNullable(before.get(chunk.id()));
      boolean alive = below.get(chunk.key()).filter(was -> !mostlyDead(was)).isPresent();
      if (alive && lost.isPresent()) {
        markDead(own, lost.get());
      }
    }
  }

  private static boolean mostlyDead(Chunk chunk) {
    return chunk.liveBytes() > 0 && chunk.length() - 2 * chunk.liveBytes() >= DEAD_BYTES;
  }

  private static void markDead(Overlay own, Extent lost) {
    CompactionCandidate area = new Growth(lost).area;
    Optional<Inode> file = own.get(Inode.key(area.namespace(), area.inode())).filter(Inode::usable);
    if (file.isPresent() && own.get(area.key()).isEmpty()) {
      own.put(area.withPieces(1, TimeUnit.NANOSECONDS.toMillis(file.get().times().ctimeNanos())));
    }
  }
}
