package io.skerry.metadata.maintenance.erasure;

import io.skerry.metadata.command.erasure.Transcode;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.RowRange;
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

/// Which stretch of a file a worker is to write anew for a [Transcode], in the leader's memory.
/// Goes round through the extents of each such namespace, some at each question. There are no
/// leases: what a worker has not done the next round finds, and of two with one stretch one comes
/// too late.
public final class TranscodeScheduler {
  /// Of a stretch: the usual chunk, which every worker has the memory for.
  public static final int MAX_BYTES = 16 << 20;

  /// Between two rounds, so that workers have mostly finished.
  static final long REST_MILLIS = 10_000;

  private static final int PAGE = 256;

  /// Of extents that are looked at for one question, of all namespaces together.
  private static final int MAX_PAGES = 32;

  private final Map<Transcode, Round> rounds = new HashMap<>();

  /// Which namespace is looked at next.
  private int turn;

  /// @param rest extents that are still to be looked at
  /// @param endedMillis when the one before did
  private record Round(RowRange<Extent> rest, long endedMillis) {
    static Round of(Transcode transcode, long endedMillis) {
      return new Round(Extent.of(transcode.namespace()), endedMillis);
    }

    Round after(Extent extent) {
      return new Round(rest.after(extent.key()), endedMillis);
    }
  }

  private record Found(Transcode transcode, CompactionRange stretch) {}

  /// Whether there is something to do. What was found is found again.
  public synchronized boolean waiting(StateReader state, long nowMillis) {
    return find(state, nowMillis).isPresent();
  }

  /// The next stretch. One that is longer than [#BYTES_MAX] is a single extent, and comes again
  /// until the caller has split it.
  public synchronized Optional<CompactionRange> take(StateReader state, long nowMillis) {
    Optional<Found> found = find(state, nowMillis);
    if (found.isPresent() && found.get().stretch().bytes() <= MAX_BYTES) {
      Transcode transcode = found.get().transcode();
      rounds.put(transcode, round(transcode).after(found.get().stretch().extents().getLast()));
      turn++;
    }
    return found.map(Found::stretch);
  }

  private Round round(Transcode transcode) {
    return rounds.getOrDefault(transcode, Round.of(transcode, 0));
  }

  private Optional<Found> find(StateReader state, long nowMillis) {
    List<Transcode> due = due(state, nowMillis);
    for (int pages = 0; pages < MAX_PAGES && !due.isEmpty(); pages++) {
      Transcode transcode = due.get(Math.floorMod(turn, due.size()));
      List<Extent> page = state.scan(round(transcode).rest(), PAGE);
      for (Extent extent : page) {
        if (replaced(state, transcode, extent) && writable(state, extent)) {
          return Optional.of(new Found(transcode, stretch(state, transcode, extent)));
        }
        rounds.put(transcode, round(transcode).after(extent));
      }
      if (page.size() < PAGE) {
        rounds.put(transcode, Round.of(transcode, nowMillis));
        due.remove(transcode);
      }
      turn++;
    }
    return Optional.empty();
  }

  private List<Transcode> due(StateReader state, long nowMillis) {
    List<Transcode> due = new ArrayList<>(Transcode.all(state));
    rounds.keySet().retainAll(due);
    // Clocks may go back.
    due.removeIf(it -> Math.abs(nowMillis - round(it).endedMillis()) < REST_MILLIS);
    if (!due.isEmpty()) {
      ClusterMap map = ClusterMap.of(state);
      due.removeIf(it -> !BackgroundWriteHeadroom.suffices(map, policy(state, it)));
    }
    return due;
  }

  private static Namespace.Policy policy(StateReader state, Transcode transcode) {
    return state.get(Namespace.key(transcode.namespace())).orElseThrow().policy();
  }

  private static boolean replaced(StateReader state, Transcode transcode, Extent extent) {
    return transcode.replaces(state, state.get(Chunk.key(extent.chunk())).orElseThrow());
  }

  private static boolean writable(StateReader state, Extent extent) {
    return state
        .get(Inode.key(extent.namespace(), extent.inode()))
        .filter(file -> file.usable() && !FileKeys.lost(state, file.namespace(), file.fileKey()))
        .isPresent();
  }

  /// Only extents that are to go: then whoever writes in between has done a part of the work, and
  /// cannot keep it from ending.
  private static CompactionRange stretch(StateReader state, Transcode transcode, Extent first) {
    int maxBytes = Math.min(MAX_BYTES, policy(state, transcode).chunkBytes());
    List<Extent> run = new ArrayList<>(List.of(first));
    for (Extent next :
        state.scan(Extent.from(first.namespace(), first.inode(), first.end()), PAGE)) {
      if (next.offset() != run.getLast().end()
          || next.end() - first.offset() > maxBytes
          || !replaced(state, transcode, next)) {
        break;
      }
      run.add(next);
    }
    return new CompactionRange(run);
  }
}
