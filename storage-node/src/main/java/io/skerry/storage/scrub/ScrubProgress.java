package io.skerry.storage.scrub;

import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/// How far the node has got with reading its chunks.
///
/// @param beganMillis when the pass began that is under way or was the last one; 0 before the first
/// @param endedMillis when the last complete pass ended; 0 before the first
/// @param under whether a pass is under way
/// @param sound whether the last complete pass and all that was read since have left nothing
///   damaged
/// @param last chunk that it has read
record ScrubProgress(
    long beganMillis, long endedMillis, boolean under, boolean sound, ChunkKey last) {
  static final ScrubProgress NONE = new ScrubProgress(0, 0, false, false, ChunkKey.BEFORE_ALL);

  private static final String HEADING = "skerry-storage-scrub-v1";
  private static final int FIELDS = 7;
  private static final int HEX = 16;

  ScrubProgress begun(long nowMillis) {
    return new ScrubProgress(nowMillis, endedMillis, true, sound, ChunkKey.BEFORE_ALL);
  }

  ScrubProgress at(ChunkKey chunk) {
    return new ScrubProgress(beganMillis, endedMillis, under, sound, chunk);
  }

  ScrubProgress ended(long nowMillis) {
    return new ScrubProgress(beganMillis, nowMillis, false, sound, ChunkKey.BEFORE_ALL);
  }

  ScrubProgress sound(boolean now) {
    return new ScrubProgress(beganMillis, endedMillis, under, now, last);
  }

  /// What was kept. A file that is missing or damaged costs no more than reading chunks too early.
  static ScrubProgress read(Path file) {
    try {
      List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
      if (lines.size() != 2 || !lines.get(0).equals(HEADING)) {
        return NONE;
      }
      String[] fields = lines.get(1).split(" ", -1);
      if (fields.length != FIELDS) {
        return NONE;
      }
      ChunkId chunk =
          new ChunkId(
              Long.parseUnsignedLong(fields[5], HEX), Long.parseUnsignedLong(fields[6], HEX));
      return new ScrubProgress(
          Long.parseLong(fields[0]),
          Long.parseLong(fields[1]),
          Boolean.parseBoolean(fields[2]),
          Boolean.parseBoolean(fields[3]),
          new ChunkKey(Integer.parseInt(fields[4]), chunk));
    } catch (IOException | IllegalArgumentException e) {
      return NONE;
    }
  }

  /// Replaces what was kept, as a whole. Not synced: after a power cut it may be older.
  void write(Path file) throws IOException {
    String line =
        "%d %d %s %s %d %x %x"
            .formatted(
                beganMillis,
                endedMillis,
                under,
                sound,
                last.pg(),
                last.chunk().high(),
                last.chunk().low());
    Path next = file.resolveSibling(file.getFileName() + ".next");
    Files.writeString(next, HEADING + "\n" + line + "\n");
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
