package io.skerry.fuse.content;

import io.skerry.fuse.content.DirtyBuffer.Stretch;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// What was written to a file since its last commit: bytes that wait here, and those that were
/// handed on to the library. Either all have their places, or all are appended: then places count
/// from the first of them, since others may append before the commit. One part of {@link
/// OpenedFile}, which guards it.
final class UncommittedWrites {
  private final DirtyBuffer waiting;
  private boolean appending;

  /// 0 if nothing was handed on.
  private long handedOnEnd;

  private Instant lastWrite = Instant.EPOCH;

  /// @param total counts the bytes that wait in all files
  UncommittedWrites(AtomicLong total) {
    waiting = new DirtyBuffer(total);
  }

  boolean isEmpty() {
    return waiting.isEmpty() && handedOnEnd == 0;
  }

  boolean appending() {
    return appending;
  }

  /// Whether the library may have committed a part of what is appended: a newer size may count it.
  boolean partlyAppended() {
    return appending && handedOnEnd > 0;
  }

  Optional<Instant> lastWrite() {
    return isEmpty() ? Optional.empty() : Optional.of(lastWrite);
  }

  /// Takes over the array.
  ///
  /// @param append as for all that are here
  /// @return whether it is time to hand them on
  boolean put(long position, byte[] content, boolean append) {
    appending = append;
    waiting.put(append ? end() : position, content);
    lastWrite = Instant.now();
    return waiting.many();
  }

  private long end() {
    return Math.max(handedOnEnd, waiting.end());
  }

  /// Of a file that has so many bytes without them.
  long size(long committed) {
    return appending ? committed + end() : Math.max(committed, end());
  }

  /// Whether such a file cannot be read up to a place before they are committed.
  boolean hide(long to, long committed) {
    return handedOnEnd > 0 || (appending && !isEmpty() && to > committed);
  }

  /// How much of such a file can be read if they hide nothing.
  long readable(long committed) {
    return appending ? committed : size(committed);
  }

  /// Copies of what lies over the committed bytes between two places.
  List<Stretch> over(long from, long to) {
    return appending ? List.of() : waiting.between(from, to);
  }

  /// Copies of all; none if some were handed on.
  List<Stretch> copies() {
    return handedOnEnd == 0 ? waiting.between(0, waiting.end()) : List.of();
  }

  /// These {@link #copies} wait again.
  void restore(List<Stretch> copies) {
    clear();
    copies.forEach(stretch -> waiting.put(stretch.position(), stretch.content()));
  }

  List<Stretch> handOn() {
    handedOnEnd = end();
    return waiting.takeAll();
  }

  /// They are committed, or lost.
  void clear() {
    waiting.clear();
    handedOnEnd = 0;
  }
}
