package io.skerry.metadata.maintenance.erasure;

import io.skerry.metadata.command.erasure.Transcode;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.BackgroundWriteHeadroom;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.extent.CompactionRange;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Selects the file ranges that workers rewrite for a [Transcode]. Each request scans a few pages
/// of the affected namespaces' extents. State exists only in the leader's memory. Thread-safe.
///
/// There are no leases: the next round finds unfinished work, and if two workers rewrite the same
/// range, the second commit is rejected.
public final class TranscodeScheduler {
  /// Maximum range size. Equals the default chunk size, which fits in every worker's memory.
  public static final int MAX_BYTES = 16 << 20;

  /// Delay between rounds, long enough for most workers to finish.
  static final long ROUND_DELAY_MILLIS = 10_000;

  private static final int PAGE_SIZE = 256;

  /// Maximum number of extent pages scanned per request, across all namespaces.
  private static final int MAX_PAGES = 32;

  private final Map<Transcode, Round> rounds = new HashMap<>();

  /// Round-robin counter that selects the next namespace.
  private int rotation;

  /// @param unscanned the extents left in this round
  /// @param endedMillis when the previous round ended
  private record Round(RowRange<Extent> unscanned, long endedMillis) {
    static Round of(Transcode transcode, long endedMillis) {
      return new Round(Extent.of(transcode.namespace()), endedMillis);
    }

    Round after(Extent extent) {
      return new Round(unscanned.after(extent.key()), endedMillis);
    }
  }

  private record Candidate(Transcode transcode, CompactionRange rangeFrom) {}

  /// Returns whether a range is due, without consuming it.
  public synchronized boolean hasWork(StateReader state, long nowMillis) {
    return find(state, nowMillis).isPresent();
  }

  /// Returns the next range. A range larger than [#MAX_BYTES] is a single extent and is returned
  /// again until the caller splits it.
  public synchronized Optional<CompactionRange> take(StateReader state, long nowMillis) {
    Optional<Candidate> found = find(state, nowMillis);
    if (found.isPresent() && found.get().rangeFrom().bytes() <= MAX_BYTES) {
      Transcode transcode = found.get().transcode();
      rounds.put(transcode, round(transcode).after(found.get().rangeFrom().extents().getLast()));
      rotation++;
    }
    return found.map(Candidate::rangeFrom);
  }

  private Round round(Transcode transcode) {
    return rounds.getOrDefault(transcode, Round.of(transcode, 0));
  }

  private Optional<Candidate> find(StateReader state, long nowMillis) {
    List<Transcode> due = dueTranscodes(state, nowMillis);
    for (int pages = 0; pages < MAX_PAGES && !due.isEmpty(); pages++) {
      Transcode transcode = due.get(Math.floorMod(rotation, due.size()));
      List<Extent> page = state.scan(round(transcode).unscanned(), PAGE_SIZE);
      for (Extent extent : page) {
        if (needsTranscode(state, transcode, extent) && isWritable(state, extent)) {
          return Optional.of(new Candidate(transcode, rangeFrom(state, transcode, extent)));
        }
        rounds.put(transcode, round(transcode).after(extent));
      }
      if (page.size() < PAGE_SIZE) {
        rounds.put(transcode, Round.of(transcode, nowMillis));
        due.remove(transcode);
      }
      rotation++;
    }
    return Optional.empty();
  }

  private List<Transcode> dueTranscodes(StateReader state, long nowMillis) {
    List<Transcode> due = new ArrayList<>(Transcode.all(state));
    rounds.keySet().retainAll(due);
    // The clock may move backwards.
    due.removeIf(it -> Math.abs(nowMillis - round(it).endedMillis()) < ROUND_DELAY_MILLIS);
    if (!due.isEmpty()) {
      ClusterMap map = ClusterMap.of(state);
      due.removeIf(it -> !BackgroundWriteHeadroom.isSufficient(map, policy(state, it)));
    }
    return due;
  }

  private static Namespace.Policy policy(StateReader state, Transcode transcode) {
    return state.get(Namespace.key(transcode.namespace())).orElseThrow().policy();
  }

  private static boolean needsTranscode(StateReader state, Transcode transcode, Extent extent) {
    return transcode.replaces(state, state.get(Chunk.key(extent.chunk())).orElseThrow());
  }

  private static boolean isWritable(StateReader state, Extent extent) {
    return state
        .get(Inode.key(extent.namespace(), extent.inode()))
        .filter(file ->
            file.isAccessibleById()
                && !FileKeys.isDestroyed(state, file.namespace(), file.fileKey()))
        .isPresent();
  }

  /// Includes only extents that need transcoding. A conflicting write then does part of the work
  /// itself and cannot prevent completion.
  private static CompactionRange rangeFrom(StateReader state, Transcode transcode, Extent first) {
    int maxBytes = Math.min(MAX_BYTES, policy(state, transcode).chunkBytes());
    List<Extent> run = new ArrayList<>(List.of(first));
    for (Extent next :
        state.scan(Extent.from(first.namespace(), first.inode(), first.end()), PAGE_SIZE)) {
      if (next.offset() != run.getLast().end()
          || next.end() - first.offset() > maxBytes
          || !needsTranscode(state, transcode, next)) {
        break;
      }
      run.add(next);
    }
    return new CompactionRange(run);
  }
}
