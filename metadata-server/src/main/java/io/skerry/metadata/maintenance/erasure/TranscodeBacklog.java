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
  private static final int PAGE = 16_384;

  /// Number of steps to skip after a scan, per step that the scan took.
  private static final int REST_STEPS = 2;

  private Map<Transcode, Long> bytes = new LinkedHashMap<>();
  private RowRange<Chunk> rest = Chunk.all();
  private int steps;
  private int resting;

  /// Discards the partial sums. Must be called whenever the caller skips a step.
  public void forget() {
    begin(List.of());
  }

  private void begin(List<Transcode> recodings) {
    bytes = new LinkedHashMap<>();
    recodings.forEach(transcode -> bytes.put(transcode, 0L));
    rest = Chunk.all();
    steps = 0;
    resting = 0;
  }

  /// Scans the next page.
  ///
  /// @return the totals that changed if this step completed a scan, otherwise an empty list
  public List<RecordTranscodeProgress> step(StateReader state) {
    List<Transcode> recodings = Transcode.all(state);
    if (!recodings.equals(List.copyOf(bytes.keySet()))) {
      begin(recodings);
    }
    if (resting > 0) {
      resting--;
      return List.of();
    }
    if (recodings.isEmpty() || !countPage(state, recodings)) {
      return List.of();
    }
    List<RecordTranscodeProgress> news =
        bytes.entrySet().stream()
            .filter(sum -> sum.getValue() != sum.getKey().bytesLeft(state))
            .map(sum -> new RecordTranscodeProgress(sum.getKey(), sum.getValue()))
            .toList();
    int taken = steps;
    begin(recodings);
    resting = REST_STEPS * taken;
    return news;
  }

  /// Returns whether this was the last page.
  private boolean countPage(StateReader state, List<Transcode> recodings) {
    steps++;
    List<Chunk> page = state.scan(rest, PAGE);
    for (Transcode transcode : recodings) {
      long sum =
          page.stream().filter(it -> transcode.replaces(state, it)).mapToLong(Chunk::length).sum();
      bytes.merge(transcode, sum, Long::sum);
    }
    if (page.size() < PAGE) {
      return true;
    }
    rest = rest.after(page.getLast().key());
    return false;
  }
}
