package io.skerry.fuse.content;

import io.skerry.client.error.SkerryException;
import io.skerry.fuse.content.DirtyBuffer.DirtyRange;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// A file's writes since its last commit, whether still buffered or already flushed to the client
/// library. They are either all positional or all appends. Append offsets are relative to the first
/// appended byte, because other clients may append before the commit. Guarded by the owning {@link
/// OpenedFile}.
final class UncommittedWrites {
  private final DirtyBuffer buffer;
  private boolean appending;
  private boolean flushIncomplete;

  /// End offset of the flushed data, or 0 if nothing was flushed.
  private long flushedEnd;

  private Instant lastWrite = Instant.EPOCH;

  /// @param total counter of dirty bytes shared by all files
  UncommittedWrites(AtomicLong total) {
    buffer = new DirtyBuffer(total);
  }

  boolean isEmpty() {
    return buffer.isEmpty() && flushedEnd == 0;
  }

  boolean isAppending() {
    return appending;
  }

  /// Returns whether the client library may have committed part of an append, so that a newer file
  /// size may already include it.
  boolean isPartlyAppended() {
    return appending && flushedEnd > 0;
  }

  Optional<Instant> lastWrite() {
    return isEmpty() ? Optional.empty() : Optional.of(lastWrite);
  }

  void setLastWrite(Instant time) {
    lastWrite = time;
  }

  /// Buffers a write, taking ownership of the array.
  ///
  /// @param append must match the writes already pending
  /// @return whether the buffer should be flushed
  boolean put(long position, byte[] content, boolean append) {
    appending = append;
    buffer.put(append ? end() : position, content);
    lastWrite = Instant.now();
    return buffer.shouldFlush();
  }

  private long end() {
    return Math.max(flushedEnd, buffer.end());
  }

  /// Returns the file size including these writes, given the committed size.
  long size(long committed) {
    return appending ? committed + end() : Math.max(committed, end());
  }

  /// Returns whether reading up to offset `to` requires a commit first.
  boolean blocksRead(long to, long committed) {
    return flushedEnd > 0 || (appending && !isEmpty() && to > committed);
  }

  /// Returns the file size seen by a read that requires no commit.
  long readableSize(long committed) {
    return appending ? committed : size(committed);
  }

  /// Returns a copy of the buffered data that overlays the committed bytes in `[from, to)`.
  List<DirtyRange> overlay(long from, long to) {
    return appending ? List.of() : buffer.copyRange(from, to);
  }

  /// Returns a copy of all writes, or an empty list if some were already flushed.
  List<DirtyRange> snapshot() {
    return flushedEnd == 0 ? buffer.copyRange(0, buffer.end()) : List.of();
  }

  /// Restores the buffer from a {@link #snapshot}.
  void restore(List<DirtyRange> snapshot) {
    clear();
    snapshot.forEach(range -> buffer.put(range.position(), range.content()));
  }

  /// Passes the buffered writes to an editor. Those that it does not accept stay buffered.
  void flushTo(Writers writers) throws SkerryException {
    flushedEnd = end();
    Deque<DirtyRange> ranges = new ArrayDeque<>(buffer.drain());
    try {
      writers.write(appending, ranges);
    } finally {
      flushIncomplete = !ranges.isEmpty();
      ranges.forEach(it -> buffer.put(it.position(), Arrays.copyOf(it.content(), it.length())));
    }
  }

  boolean isFlushIncomplete() {
    return flushIncomplete;
  }

  /// Discards the writes after they were committed or lost.
  void clear() {
    buffer.clear();
    flushedEnd = 0;
    flushIncomplete = false;
  }
}
