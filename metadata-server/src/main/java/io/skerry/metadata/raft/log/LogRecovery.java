package io.skerry.metadata.raft.log;

import io.skerry.metadata.raft.log.LogOffsetIndex.Place;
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
  private final List<Written> files = new ArrayList<>();
  private final LogOffsetIndex places = new LogOffsetIndex();
  private final List<Long> memberships = new ArrayList<>();
  private final Deque<Written> chain = new ArrayDeque<>();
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
  private record Written(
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
      long own = bytes.getLong(Long.BYTES);
      if (bytes.getLong(0) != Segment.MAGIC || (salt.isPresent() && salt.get() != own)) {
        throw new DamagedLogException(file.getValue() + " has an invalid header or belongs to another log");
      }
      salt = Optional.of(own);
      files.add(scan(file.getKey(), bytes, own));
    }
    this.salt = salt;
  }

  private static Written scan(int number, ByteBuffer bytes, long salt) {
    int at = Segment.HEADER_BYTES;
    long first = 0;
    long last = 0;
    for (Optional<Frame> next = Frame.at(bytes, at, salt);
        next.isPresent() && (last == 0 || next.get().sequence() == last + 1);
        next = Frame.at(bytes, at, salt)) {
      last = next.get().sequence();
      first = first == 0 ? last : first;
      at += next.get().bytes();
    }
    return new Written(number, first, last, at, Frame.highest(bytes, at, salt));
  }

  /// Follows the chain of segments backwards from the newest, then replays their frames in order.
  void replay() throws IOException {
    List<Written> newest =
        files.stream()
            .filter(file -> file.firstSequence() != 0)
            .sorted(Comparator.comparingLong(Written::firstSequence).reversed())
            .toList();
    for (Written file : newest) {
      if (!chain.isEmpty() && file.lastSequence() + 1 != chain.getFirst().firstSequence()) {
        break;
      }
      chain.addFirst(file);
    }
    sequence = chain.isEmpty() ? 0 : chain.getLast().lastSequence();
    for (Written file : files) {
      if (file.highestBeyond() > sequence) {
        throw damaged(file);
      }
    }
    for (Written file : chain) {
      redo(file);
    }
    if (next > first && begin > first) {
      throw new DamagedLogException(
          "the Raft log in " + directory + " is missing entries " + first + " to " + (begin - 1));
    }
    places.dropFirst(Math.min(places.size(), Math.max(0, first - begin)));
    memberships.removeIf(index -> index < first);
  }

  private DamagedLogException damaged(Written file) {
    return new DamagedLogException(
        "the Raft log in " + directory + " is corrupt in " + EntryLog.name(file.number()));
  }

  private void redo(Written file) throws IOException {
    ByteBuffer bytes =
        ByteBuffer.wrap(Files.readAllBytes(directory.resolve(EntryLog.name(file.number()))));
    for (int at = Segment.HEADER_BYTES; at < file.end(); ) {
      Frame frame = Frame.at(bytes, at, salt.orElseThrow()).orElseThrow(() -> damaged(file));
      redo(file.number(), frame, bytes, at + Frame.HEADER_BYTES);
      at += frame.bytes();
    }
  }

  private void redo(int file, Frame frame, ByteBuffer bytes, int from) {
    if (frame.start() > next || frame.start() < begin) {
      places.dropLast(places.size());
      begin = frame.start();
    } else {
      places.dropLast(next - frame.start());
    }
    memberships.removeIf(index -> index >= frame.start());
    int at = from;
    for (int i = 0; i < frame.count(); i++) {
      int header = bytes.getInt(at);
      ByteBuffer entry = bytes.slice(at + LoggedEntry.HEADER_BYTES, LoggedEntry.length(header));
      places.add(Place.of(file, at, entry));
      if (LoggedEntry.membership(header)) {
        memberships.add(frame.start() + i);
      }
      at += LoggedEntry.HEADER_BYTES + LoggedEntry.length(header);
    }
    next = frame.next();
    first = frame.first();
  }

  /// Returns the log's salt, or empty if the log is new.
  Optional<Long> salt() {
    return salt;
  }

  LogOffsetIndex places() {
    return places;
  }

  List<Long> memberships() {
    return memberships;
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
  Map<Integer, Integer> used() {
    Map<Integer, Integer> used = new LinkedHashMap<>();
    chain.forEach(file -> used.put(file.number(), file.end()));
    return used;
  }
}
