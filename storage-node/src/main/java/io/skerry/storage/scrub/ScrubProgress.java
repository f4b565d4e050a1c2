package io.skerry.storage.scrub;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The persisted scrub position of one disk.
///
/// @param startedMillis start of the current or most recent pass; 0 before the first
/// @param completedMillis end of the last complete pass; 0 before the first
/// @param inProgress whether a pass is in progress
/// @param last the last chunk verified in the current pass
record ScrubProgress(long startedMillis, long completedMillis, boolean inProgress, ChunkKey last) {
  static final ScrubProgress NONE = new ScrubProgress(0, 0, false, ChunkKey.BEFORE_ALL);

  private static final String HEADING = "skerry-storage-scrub-v1";
  private static final int FIELDS = 6;
  private static final int HEX = 16;

  ScrubProgress startPass(long nowMillis) {
    return new ScrubProgress(nowMillis, completedMillis, true, ChunkKey.BEFORE_ALL);
  }

  ScrubProgress advanceTo(ChunkKey chunk) {
    return new ScrubProgress(startedMillis, completedMillis, inProgress, chunk);
  }

  ScrubProgress completePass(long nowMillis) {
    return new ScrubProgress(startedMillis, nowMillis, false, ChunkKey.BEFORE_ALL);
  }

  /// Loads the progress. A missing or corrupt file only causes an early pass.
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
              Long.parseUnsignedLong(fields[4], HEX), Long.parseUnsignedLong(fields[5], HEX));
      return new ScrubProgress(
          Long.parseLong(fields[0]),
          Long.parseLong(fields[1]),
          Boolean.parseBoolean(fields[2]),
          new ChunkKey(Integer.parseInt(fields[3]), chunk));
    } catch (IOException | IllegalArgumentException e) {
      return NONE;
    }
  }

  /// Replaces the file atomically. Not synced, so a power failure may lose recent progress.
  void write(Path file) throws IOException {
    String line =
        "%d %d %s %d %x %x"
            .formatted(
                startedMillis,
                completedMillis,
                inProgress,
                last.pg(),
                last.chunk().high(),
                last.chunk().low());
    DurableFiles.replaceWithoutSync(file, HEADING + "\n" + line + "\n", FileProtection.READABLE);
  }
}
