package io.skerry.metadata.raft.log;

import io.skerry.metadata.raft.log.LogOffsetIndex.Location;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A durable log of consecutively indexed entries that can be truncated at either end. Each
/// mutation writes one [Frame] and syncs it before returning. Supports one writer and concurrent
/// readers.
///
/// After a failed write all further writes fail, because the on-disk state is unknown until the log
/// is reopened.
final class EntryLog implements Closeable {
  private static final Pattern NAME = Pattern.compile("segment-(\\d{1,9})\\.log");
  private static final int BUFFER_BYTES = 128 << 10;

  /// Maximum number of unused segments retained for reuse.
  private static final int MAX_FREE = 4;

  private final Path directory;
  private final SegmentSize segmentSize;
  private final long salt;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private final Map<Integer, Segment> segments = new TreeMap<>();
  private final Deque<Segment> used = new ArrayDeque<>();
  private final Deque<Segment> free = new ArrayDeque<>();
  private final List<Long> configurationIndexes;
  private final LogOffsetIndex locations;
  private long first;
  private long next;
  private long sequence;
  private boolean failed;

  private EntryLog(Path directory, SegmentSize segmentSize, LogRecovery recovery) {
    this.directory = directory;
    this.segmentSize = segmentSize;
    this.salt = recovery.salt().orElseGet(new SecureRandom()::nextLong);
    this.configurationIndexes = List.copyOf(recovery.configurationIndexes());
    this.locations = recovery.locations();
    this.first = recovery.first();
    this.next = recovery.next();
    this.sequence = recovery.sequence();
  }

  /// Opens the log in a directory, creating it if necessary.
  ///
  /// @throws CorruptLogException if acknowledged entries are missing; nothing is modified
  static EntryLog open(Path directory, SegmentSize segmentSize) throws IOException {
    Files.createDirectories(directory);
    Map<Integer, Path> files = files(directory);
    LogRecovery recovery = new LogRecovery(directory, files);
    recovery.replay();
    EntryLog log = new EntryLog(directory, segmentSize, recovery);
    Map<Integer, Integer> ends = recovery.usedSegments();
    for (Map.Entry<Integer, Integer> end : ends.entrySet()) {
      log.used.add(log.openSegment(end.getKey(), files, end.getValue()));
    }
    if (!log.used.isEmpty()) {
      // Raft acknowledges recovered entries without rewriting them, so they must be durable.
      log.used.getLast().force();
    }
    for (Map.Entry<Integer, Path> file : files.entrySet()) {
      if (Files.size(file.getValue()) <= Segment.HEADER_BYTES) {
        Files.delete(file.getValue());
      } else if (!ends.containsKey(file.getKey())) {
        log.release(log.openSegment(file.getKey(), files, Segment.HEADER_BYTES));
      }
    }
    return log;
  }

  private static Map<Integer, Path> files(Path directory) throws IOException {
    Map<Integer, Path> files = new TreeMap<>();
    try (Stream<Path> all = Files.list(directory)) {
      for (Path file : all.toList()) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        if (name.matches()) {
          files.put(Integer.parseInt(name.group(1)), file);
        }
      }
    }
    return files;
  }

  static String name(int number) {
    return "segment-" + number + ".log";
  }

  private Segment openSegment(int number, Map<Integer, Path> files, int end) throws IOException {
    Path file = Optional.ofNullable(files.get(number)).orElseThrow();
    Segment segment = Segment.open(number, file, end, segmentSize);
    segments.put(number, segment);
    return segment;
  }

  /// Returns the index of the first entry, or of the next entry if the log is empty.
  synchronized long first() {
    return first;
  }

  /// Returns the index of the last entry, or `first() - 1` if the log is empty.
  synchronized long last() {
    return next - 1;
  }

  /// Returns the indexes of the configuration entries found when the log was opened.
  List<Long> configurationIndexes() {
    return configurationIndexes;
  }

  /// Returns the bytes of an entry, or empty if the index is out of range.
  ///
  /// @throws CorruptLogException on a checksum mismatch
  synchronized Optional<byte[]> read(long index) throws IOException {
    if (index < first || index >= next) {
      return Optional.empty();
    }
    Location location = locations.get(index - first);
    Segment segment = Optional.ofNullable(segments.get(location.segment())).orElseThrow();
    Optional<byte[]> entry = segment.read(location.offset()).filter(location::matches);
    if (entry.isEmpty()) {
      throw new CorruptLogException(
          "the Raft log in " + directory + " is corrupt in " + name(location.segment()));
    }
    return entry;
  }

  void append(List<LoggedEntry> entries) throws IOException {
    write(first, next, entries);
  }

  /// Discards all entries after `last`.
  void truncateAfter(long last) throws IOException {
    if (last < next - 1) {
      write(first, Math.max(first, last + 1), List.of());
    }
  }

  /// Discards all entries before `index`, which may lie beyond the end of the log.
  void truncateBefore(long index) throws IOException {
    if (index > first) {
      write(index, Math.max(index, next), List.of());
      releaseObsoleteSegments();
    }
  }

  /// Discards all entries and sets the index of the next one.
  void reset(long index) throws IOException {
    write(index, index, List.of());
    releaseObsoleteSegments();
  }

  private void write(long newFirst, long start, List<LoggedEntry> entries) throws IOException {
    if (failed) {
      throw new IOException("an earlier write to the Raft log in " + directory + " failed");
    }
    failed = true;
    Frame frame = Frame.of(sequence + 1, newFirst, start, entries);
    Segment segment = segmentFor(frame.bytes());
    long offset = segment.append(frame, frame.header(salt, entries), entries, buffer);
    failed = false;
    synchronized (this) {
      sequence++;
      truncateIndex(newFirst, start);
      for (LoggedEntry entry : entries) {
        locations.add(Location.of(segment.number(), offset, ByteBuffer.wrap(entry.bytes())));
        offset += LoggedEntry.HEADER_BYTES + entry.bytes().length;
      }
      next = start + entries.size();
    }
  }

  /// Removes truncated entries from the offset index.
  private void truncateIndex(long newFirst, long start) {
    locations.dropLast(Math.clamp(next - start, 0, locations.size()));
    locations.dropFirst(Math.clamp(newFirst - first, 0, locations.size()));
    first = newFirst;
  }

  private Segment segmentFor(int bytes) throws IOException {
    if (!used.isEmpty() && used.getLast().hasSpaceFor(bytes)) {
      return used.getLast();
    }
    Segment segment = free.isEmpty() ? create() : free.removeFirst();
    used.addLast(segment);
    return segment;
  }

  private Segment create() throws IOException {
    int number = 0;
    while (segments.containsKey(number)) {
      number++;
    }
    Segment segment = Segment.create(number, directory.resolve(name(number)), salt, segmentSize);
    synchronized (this) {
      segments.put(number, segment);
    }
    return segment;
  }

  /// Releases segments that have no live entries. The truncation must already be durable.
  private void releaseObsoleteSegments() throws IOException {
    int oldest = locations.size() == 0 ? used.getLast().number() : locations.get(0).segment();
    while (used.getFirst().number() != oldest) {
      release(used.removeFirst());
    }
  }

  private void release(Segment segment) throws IOException {
    if (free.size() < MAX_FREE && segment.isReusable()) {
      segment.clear();
      free.addLast(segment);
      return;
    }
    synchronized (this) {
      segments.remove(segment.number());
    }
    segment.delete();
  }

  @Override
  public synchronized void close() throws IOException {
    failed = true;
    for (Segment segment : segments.values()) {
      segment.close();
    }
    segments.clear();
    next = first;
  }
}
