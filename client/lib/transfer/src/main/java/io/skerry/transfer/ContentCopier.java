package io.skerry.transfer;

import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.PendingFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/// Copies and compares the data of regular files. Thread-safe.
///
/// @param stopped polled between reads; when it is true, methods throw [CancellationException]
public record ContentCopier(TransferListener listener, BooleanSupplier stopped) {
  private static final int BUFFER_BYTES = 1 << 20;
  static final int MAX_SMALL_BYTES = 1 << 20;

  /// Reads a whole file if it is small and has no holes.
  Optional<ByteBuffer> readSmall(Content content) throws IOException {
    long size = content.entry().size();
    if (size > MAX_SMALL_BYTES || (size > 0 && content.nextHole(0) < size)) {
      return Optional.empty();
    }
    // One more byte detects a file that is longer than it claims, as those in /proc are.
    byte[] data = new byte[(int) size + 1];
    int length = content.read(0, data, data.length);
    content.verifyUnchanged();
    return length > size ? Optional.empty() : Optional.of(ByteBuffer.wrap(data, 0, length));
  }

  /// Copies data and holes from the current position of `target` on.
  public void copy(Content source, PendingFile target) throws IOException {
    long size = source.entry().size();
    long position = target.position();
    listener.advanced(position, false);
    byte[] buffer = new byte[BUFFER_BYTES];
    long end = 0;
    while (true) {
      checkNotStopped();
      if (position >= end) {
        long data = position < size ? source.nextData(position) : position;
        if (data > position) {
          target.skip(data - position);
          listener.advanced(data - position, false);
          position = data;
        }
        end = position < size ? source.nextHole(position) : position + buffer.length;
        if (position >= size) {
          source.verifyUnchanged(); // do not follow a file that keeps growing
        }
      }
      int count =
          source.read(position, buffer, (int) Math.min(buffer.length, Math.max(1, end - position)));
      if (count == 0) {
        break;
      }
      target.write(buffer, count);
      listener.advanced(count, true);
      position += count;
    }
    source.verifyUnchanged();
  }

  /// Compares two files of equal size, without reading the holes that they have in common.
  boolean haveSameData(Entry first, Entry second) throws IOException {
    byte[] left = new byte[(int) Math.min(BUFFER_BYTES, first.size())];
    byte[] right = new byte[left.length];
    try (Content one = first.open();
        Content other = second.open()) {
      for (long position = 0; position < first.size(); position += left.length) {
        checkNotStopped();
        position = Math.max(position, Math.min(one.nextData(position), other.nextData(position)));
        if (!Arrays.equals(
            left,
            0,
            one.read(position, left, left.length),
            right,
            0,
            other.read(position, right, right.length))) {
          return false;
        }
      }
      return one.entry().size() == other.entry().size();
    }
  }

  private void checkNotStopped() {
    if (stopped.getAsBoolean()) {
      throw new CancellationException();
    }
  }
}
