package io.skerry.metadata.raft.log;

import io.skerry.metadata.raft.log.Places.Place;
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

/// Finds out what a log holds from its files alone. The last frame may have been torn by a power
/// cut and then never was; anything else that is missing is damage, and nothing may be built on the
/// rest. Changes nothing.
final class Recovery {
  private final Path directory;
  private final List<Written> files = new ArrayList<>();
  private final Places places = new Places();
  private final List<Long> memberships = new ArrayList<>();
  private final Deque<Written> chain = new ArrayDeque<>();
  private final Optional<Long> salt;

  /// Index of the first entry in `places`, and of the one after the last.
  private long begin = 1;

  private long next = 1;
  private long first = 1;
  private long sequence;

  /// A frame with the places of its entries, and the indexes of those that name members.
  private record Kept(Frame frame, List<Place> places, List<Long> memberships) {}

  /// One file with its frames from the beginning, as far as each follows the one before.
  private record Written(int number, List<Kept> frames, int end, long highestBeyond) {
    long firstSequence() {
      return frames.getFirst().frame().sequence();
    }

    long lastSequence() {
      return frames.getLast().frame().sequence();
    }
  }

  /// @param paths of the log's files by their numbers
  Recovery(Path directory, Map<Integer, Path> paths) throws IOException {
    this.directory = directory;
    Optional<Long> salt = Optional.empty();
    for (Map.Entry<Integer, Path> file : paths.entrySet()) {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file.getValue()));
      if (bytes.limit() <= Segment.HEADER_BYTES) {
        continue; // it was being made when the power went, and never held a frame
      }
      long own = bytes.getLong(Long.BYTES);
      if (bytes.getLong(0) != Segment.MAGIC || (salt.isPresent() && salt.get() != own)) {
        throw new DamagedLogException(file.getValue() + " does not begin as a file of this log");
      }
      salt = Optional.of(own);
      files.add(scan(file.getKey(), bytes, own));
    }
    this.salt = salt;
  }

  private static Written scan(int number, ByteBuffer bytes, long salt) {
    List<Kept> frames = new ArrayList<>();
    int at = Segment.HEADER_BYTES;
    long last = 0;
    for (Optional<Frame> next = Frame.at(bytes, at, salt);
        next.isPresent() && (last == 0 || next.get().sequence() == last + 1);
        next = Frame.at(bytes, at, salt)) {
      frames.add(kept(number, next.get(), bytes, at + Frame.HEADER_BYTES));
      last = next.get().sequence();
      at += next.get().bytes();
    }
    return new Written(number, frames, at, Frame.highest(bytes, at, salt));
  }

  private static Kept kept(int number, Frame frame, ByteBuffer bytes, int from) {
    Kept kept = new Kept(frame, new ArrayList<>(frame.count()), new ArrayList<>());
    int at = from;
    for (int i = 0; i < frame.count(); i++) {
      int header = bytes.getInt(at);
      ByteBuffer entry = bytes.slice(at + LoggedEntry.HEADER_BYTES, LoggedEntry.length(header));
      kept.places().add(Place.of(number, at, entry));
      if (LoggedEntry.membership(header)) {
        kept.memberships().add(frame.start() + i);
      }
      at += LoggedEntry.HEADER_BYTES + LoggedEntry.length(header);
    }
    return kept;
  }

  /// Follows the newest frames back through the files, then does again what they say.
  void replay() throws DamagedLogException {
    List<Written> newest =
        files.stream()
            .filter(file -> !file.frames().isEmpty())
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
        throw new DamagedLogException(
            "the Raft log in " + directory + " is damaged in " + EntryLog.name(file.number()));
      }
    }
    chain.forEach(file -> file.frames().forEach(this::redo));
    if (next > first && begin > first) {
      throw new DamagedLogException(
          "the Raft log in " + directory + " has lost entries " + first + " to " + (begin - 1));
    }
    places.dropFirst(Math.min(places.size(), Math.max(0, first - begin)));
    memberships.removeIf(index -> index < first);
  }

  private void redo(Kept kept) {
    Frame frame = kept.frame();
    if (frame.start() > next || frame.start() < begin) {
      places.dropLast(places.size());
      begin = frame.start();
    } else {
      places.dropLast(next - frame.start());
    }
    memberships.removeIf(index -> index >= frame.start());
    kept.places().forEach(places::add);
    memberships.addAll(kept.memberships());
    next = frame.next();
    first = frame.first();
  }

  /// Empty if there is no log yet.
  Optional<Long> salt() {
    return salt;
  }

  Places places() {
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

  /// The files that the log consists of, the oldest first, each with the end of its last frame.
  Map<Integer, Integer> used() {
    Map<Integer, Integer> used = new LinkedHashMap<>();
    chain.forEach(file -> used.put(file.number(), file.end()));
    return used;
  }
}
