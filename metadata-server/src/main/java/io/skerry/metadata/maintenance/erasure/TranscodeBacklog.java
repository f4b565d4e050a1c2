package io.skerry.metadata.maintenance.erasure;

import io.skerry.metadata.command.erasure.RecordTranscodeProgress;
import io.skerry.metadata.command.erasure.Transcode;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.state.StateReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Adds up what is left to recode in a data group, in bounded steps, again and again. It counts
/// chunks and not extents, which clones could bring behind its back. One thread.
public final class TranscodeBacklog {
  private static final int PAGE = 16_384;

  /// Between two counts, for each step that the last one took.
  private static final int REST_STEPS = 2;

  private Map<Transcode, Long> bytes = new LinkedHashMap<>();
  private RowRange<Chunk> rest = Chunk.all();
  private int steps;
  private int resting;

  /// Forgets what was counted, as must be done when steps were left out.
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

  /// Counts further.
  ///
  /// @return at the end of a count, what has changed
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

  /// @return whether it was the last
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
