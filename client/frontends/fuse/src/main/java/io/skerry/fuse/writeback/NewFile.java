package io.skerry.fuse.writeback;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The data and handles of a file whose creation is queued. Guarded by its [DelegatedTree].
///
/// The creation contains only the data up to the last `close`, `fsync` or attribute change. The
/// default mode commits at the same points, so a crash exposes no other partial content.
final class NewFile {
  /// The largest file whose content is queued.
  static final int MAX_BYTES = 1 << 20;

  /// The handles that are open, or that have written data beyond the completed content.
  final List<QueuedHandle> handles = new ArrayList<>(1);

  private byte[] content = new byte[0];
  private int size;
  private int completedBytes;

  void append(MemorySegment data) {
    int end = size + (int) data.byteSize();
    if (end > content.length) {
      content = Arrays.copyOf(content, Math.clamp(2L * content.length, end, MAX_BYTES));
    }
    MemorySegment.copy(data, ValueLayout.JAVA_BYTE, 0, content, size, end - size);
    size = end;
  }

  /// Includes the data written so far in the creation.
  void complete() {
    completedBytes = size;
  }

  boolean isComplete() {
    return completedBytes == size;
  }

  ByteBuffer completedContent() {
    return ByteBuffer.wrap(content, 0, completedBytes);
  }

  MemorySegment remainingContent() {
    return MemorySegment.ofArray(content).asSlice(completedBytes, size - completedBytes);
  }

  /// Frees the content, which a handle that stays open would otherwise retain.
  void discardContent() {
    content = new byte[0];
  }
}
