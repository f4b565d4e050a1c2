package io.skerry.metadata.maintenance.erasure;

import io.skerry.metadata.command.erasure.RecordTranscodeProgress;
import io.skerry.metadata.command.erasure.Transcode;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.RowRange;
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
  private RowRange<Chunk> unscanned = Chunk.all();
  private int steps;
  private int idleSteps;

  /// Discards the partial sums. Must be called whenever the caller skips a step.
  public void reset() {
    startScan(List.of());
  }

  private void startScan(List<Transcode> transcodes) {
    bytes = new LinkedHashMap<>();
    transcodes.forEach(transcode -> bytes.put(transcode, 0L));
    unscanned = Chunk.all();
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
    if (transcodes.isEmpty() || !countPage(state, transcodes)) {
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
  private boolean countPage(StateReader state, List<Transcode> transcodes) {
    steps++;
    List<Chunk> page = state.scan(unscanned, PAGE_SIZE);
    for (Transcode transcode : transcodes) {
      long sum =
          page.stream().filter(it -> transcode.replaces(state, it)).mapToLong(Chunk::length).sum();
      bytes.merge(transcode, sum, Long::sum);
    }
    if (page.size() < PAGE_SIZE) {
      return true;
    }
    unscanned = unscanned.after(page.getLast().key());
    return false;
  }
}
