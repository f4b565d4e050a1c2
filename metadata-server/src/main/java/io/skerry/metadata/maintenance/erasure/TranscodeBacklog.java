package io.skerry.metadata.maintenance.erasure;

import io.skerry.metadata.command.erasure.RecordTranscodeProgress;
import io.skerry.metadata.command.erasure.Transcode;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.ErasureIndex;
import io.skerry.metadata.state.StateReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Repeatedly sums the bytes left to transcode in a data group, in bounded steps. Scans chunks
/// rather than extents, because a clone can add extents behind the cursor. Not thread-safe.
public final class TranscodeBacklog {
  private static final int PAGE_SIZE = 16_384;

  /// Number of steps to skip after a scan, per step that the scan took.
  private static final int IDLE_FACTOR = 2;

  private Map<Transcode, Long> bytes = new LinkedHashMap<>();
  private final Map<Transcode, RowRange<ErasureIndex>> unscanned = new LinkedHashMap<>();
  private int steps;
  private int idleSteps;

  /// Discards the partial sums. Must be called whenever the caller skips a step.
  public void reset() {
    startScan(List.of());
  }

  private void startScan(List<Transcode> transcodes) {
    bytes = new LinkedHashMap<>();
    transcodes.forEach(transcode -> bytes.put(transcode, 0L));
    unscanned.clear();
    transcodes.forEach(
        it -> unscanned.put(it, ErasureIndex.of(ErasureIndex.Stage.ENCODED, it.namespace())));
    steps = 0;
    idleSteps = 0;
  }

  /// Scans the next page.
  ///
  /// @return the totals that changed if this step completed a scan, otherwise an empty list
  public List<RecordTranscodeProgress> step(StateReader state) {
    List<Transcode> transcodes = Transcode.all(state);
    if (!transcodes.equals(List.copyOf(bytes.keySet()))) {
      startScan(transcodes);
    }
    if (idleSteps > 0) {
      idleSteps--;
      return List.of();
    }
    if (transcodes.isEmpty() || !countPage(state)) {
      return List.of();
    }
    List<RecordTranscodeProgress> updates =
        bytes.entrySet().stream()
            .filter(sum -> sum.getValue() != sum.getKey().bytesLeft(state))
            .map(sum -> new RecordTranscodeProgress(sum.getKey(), sum.getValue()))
            .toList();
    int scanSteps = steps;
    startScan(transcodes);
    idleSteps = IDLE_FACTOR * scanSteps;
    return updates;
  }

  /// Returns whether this was the last page.
  private boolean countPage(StateReader state) {
    steps++;
    int limit = Math.ceilDiv(PAGE_SIZE, unscanned.size());
    for (var entry : Map.copyOf(unscanned).entrySet()) {
      Transcode transcode = entry.getKey();
      List<ErasureIndex> page = state.scan(entry.getValue(), limit);
      long sum =
          page.stream()
              .map(it -> state.get(Chunk.key(it.chunk())).orElseThrow())
              .filter(it -> transcode.replaces(state, it))
              .mapToLong(Chunk::length)
              .sum();
      bytes.merge(transcode, sum, Long::sum);
      if (page.size() < limit) {
        unscanned.remove(transcode);
      } else {
        unscanned.put(transcode, entry.getValue().after(page.getLast().key()));
      }
    }
    return unscanned.isEmpty();
  }
}
