package io.skerry.fuse.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The page in which a file ended when it was read. The kernel has filled it up with zeros, and
/// shows them as content if it hears of a larger size while it has that page. One part of {@link
/// KernelPages}, which guards it.
final class LastPage {
  private static final long NONE = Long.MAX_VALUE;

  /// The least end that was read since the last change, and before it.
  private long end = NONE;

  private long oldEnd = NONE;
  private long outdated;

  private final List<CompletableFuture<?>> reads = new ArrayList<>();

  /// The kernel gets the file up to its end when this read is over.
  void read(long size, CompletableFuture<?> over) {
    end = Math.min(end, size);
    reads.removeIf(CompletableFuture::isDone);
    reads.add(over);
  }

  CompletableFuture<?> reads() {
    return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new));
  }

  void outdate() {
    if (end != NONE) {
      oldEnd = Math.min(oldEnd, end);
      end = NONE;
      outdated++;
    }
  }

  boolean old() {
    return oldEnd != NONE;
  }

  /// Of an {@link #old} page.
  long oldEnd() {
    return oldEnd;
  }

  /// For a drop that begins now, to be given to {@link #dropped}.
  long moment() {
    return outdated;
  }

  void dropped(long moment) {
    if (moment == outdated) {
      oldEnd = NONE;
    }
  }
}
