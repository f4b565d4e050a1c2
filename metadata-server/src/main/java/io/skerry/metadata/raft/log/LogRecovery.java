package io.skerry.metadata.raft.log;

import io.skerry.metadata.raft.log.LogOffsetIndex.Location;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reconstructs the state of a log from its segment files without modifying them. A torn final
/// frame is expected after a power failure and is ignored. Any other gap is corruption and fails
/// the recovery.
final class LogRecovery {
  private final Path directory;
  private final List<ScannedSegment> files = new ArrayList<>();
  private final LogOffsetIndex locations = new LogOffsetIndex();
  private final List<Long> configurationIndexes = new ArrayList<>();
  private final Deque<ScannedSegment> chain = new ArrayDeque<>();
  private final Optional<Long> salt;

  /// `locations` covers the indexes from `begin` (inclusive) to `next` (exclusive).
  private long begin = 1;

  private long next = 1;
  private long first = 1;
  private long sequence;

  /// Summarizes the run of consecutive frames at the start of a segment. The frames are reread on
  /// demand, because a log can contain millions.
  ///
  /// @param firstSequence 0 if the segment has no frames
  private record ScannedSegment(
      int number, long firstSequence, long lastSequence, int end, long highestBeyond) {}

  /// @param paths the segment files by segment number
  LogRecovery(Path directory, Map<Integer, Path> paths) throws IOException {
    this.directory = directory;
    Optional<Long> salt = Optional.empty();
    for (Map.Entry<Integer, Path> file : paths.entrySet()) {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file.getValue()));
      if (bytes.limit() <= Segment.HEADER_BYTES) {
        continue; // creation was interrupted before any frame was written
      }
      long fileSalt = bytes.getLong(Long.BYTES);
      if (bytes.getLong(0) != Segment.MAGIC || (salt.isPresent() && salt.get() != fileSalt)) {
        throw new CorruptLogException(
            file.getValue() + " has an invalid header or belongs to another log");
      }
      salt = Optional.of(fileSalt);
      files.add(scan(file.getKey(), bytes, fileSalt));
    }
    this.salt = salt;
  }

  private static ScannedSegment scan(int number, ByteBuffer bytes, long salt) {
    int offset = Segment.HEADER_BYTES;
    long first = 0;
    long last = 0;
    for (Optional<Frame> next = Frame.readAt(bytes, offset, salt);
        next.isPresent() && (last == 0 || next.get().sequence() == last + 1);
        next = Frame.readAt(bytes, offset, salt)) {
      last = next.get().sequence();
      first = first == 0 ? last : first;
      offset += next.get().bytes();
    }
    return new ScannedSegment(
        number, first, last, offset, Frame.highestSequence(bytes, offset, salt));
  }

  /// Follows the chain of segments backwards from the newest, then replays their frames in order.
  void replay() throws IOException {
    List<ScannedSegment> newest =
        files.stream()
            .filter(file -> file.firstSequence() != 0)
            .sorted(Comparator.comparingLong(ScannedSegment::firstSequence).reversed())
            .toList();
    for (ScannedSegment file : newest) {
      if (!chain.isEmpty() && file.lastSequence() + 1 != chain.getFirst().firstSequence()) {
        break;
      }
      chain.addFirst(file);
    }
    sequence = chain.isEmpty() ? 0 : chain.getLast().lastSequence();
    for (ScannedSegment file : files) {
      if (file.highestBeyond() > sequence) {
        throw corrupt(file);
      }
    }
    for (ScannedSegment file : chain) {
      redo(file);
    }
    if (next > first && begin > first) {
      throw new CorruptLogException(
          "the Raft log in " + directory + " is missing entries " + first + " to " + (begin - 1));
    }
    locations.dropFirst(Math.min(locations.size(), Math.max(0, first - begin)));
    configurationIndexes.removeIf(index -> index < first);
  }

  private CorruptLogException corrupt(ScannedSegment file) {
    return new CorruptLogException(
        "the Raft log in " + directory + " is corrupt in " + EntryLog.name(file.number()));
  }

  private void redo(ScannedSegment file) throws IOException {
    ByteBuffer bytes =
        ByteBuffer.wrap(Files.readAllBytes(directory.resolve(EntryLog.name(file.number()))));
    for (int offset = Segment.HEADER_BYTES; offset < file.end(); ) {
      Frame frame =
          Frame.readAt(bytes, offset, salt.orElseThrow()).orElseThrow(() -> corrupt(file));
      redo(file.number(), frame, bytes, offset + Frame.HEADER_BYTES);
      offset += frame.bytes();
    }
  }

  private void redo(int file, Frame frame, ByteBuffer bytes, int from) {
    if (frame.start() > next || frame.start() < begin) {
      locations.dropLast(locations.size());
      begin = frame.start();
    } else {
      locations.dropLast(next - frame.start());
    }
    configurationIndexes.removeIf(index -> index >= frame.start());
    int offset = from;
    for (int i = 0; i < frame.count(); i++) {
      int header = bytes.getInt(offset);
      ByteBuffer entry = bytes.slice(offset + LoggedEntry.HEADER_BYTES, LoggedEntry.length(header));
      locations.add(Location.of(file, offset, entry));
      if (LoggedEntry.isConfiguration(header)) {
        configurationIndexes.add(frame.start() + i);
      }
      offset += LoggedEntry.HEADER_BYTES + LoggedEntry.length(header);
    }
    next = frame.next();
    first = frame.first();
  }

  /// Returns the log's salt, or empty if the log is new.
  Optional<Long> salt() {
    return salt;
  }

  LogOffsetIndex locations() {
    return locations;
  }

  List<Long> configurationIndexes() {
    return configurationIndexes;
  }

  long first() {
    return first;
  }

  long next() {
    return Math.max(first, next);
  }

  long sequence() {
    return sequence;
  }

  /// Maps each segment in use, oldest first, to the end offset of its last frame.
  Map<Integer, Integer> usedSegments() {
    Map<Integer, Integer> used = new LinkedHashMap<>();
    chain.forEach(file -> used.put(file.number(), file.end()));
    return used;
  }
}
