package io.skerry.sync.replica;

import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Source;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;

/// Reads one version of a file, which remains available until the reader is closed. Not
/// thread-safe.
final class ReplicaSource implements Source {
  private final ReplicaTree tree;
  private final Entry file;
  private long blockNumber = -1;
  private byte[] block = new byte[0];
  private boolean closed;

  /// Must be called inside a transaction.
  ReplicaSource(ReplicaTree tree, Entry file) {
    this.tree = tree;
    this.file = file;
    tree.acquire(file.stamp());
  }

  /// Drops the reference of a reader or writer, in its own transaction.
  static void release(ReplicaTree tree, long content) {
    try {
      tree.store().run(() -> tree.release(content));
    } catch (IOException e) {
      // The store is closed or failing. Opening it again deletes unreferenced content.
    }
  }

  @Override
  public Optional<Layout> layout() {
    return Optional.empty();
  }

  @Override
  public InputStream read(long offset, long length) {
    return new Range(offset, offset + Math.min(length, file.size() - offset), () -> {});
  }

  /// Returns the whole file as a stream that closes this reader.
  InputStream stream() {
    return new Range(0, file.size(), this::close);
  }

  @Override
  public void verify() {
    // Content is immutable.
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      release(tree, file.stamp());
    }
  }

  private byte[] block(long number) throws IOException {
    if (closed) {
      throw new IOException("the stream is closed");
    }
    if (number != blockNumber) {
      byte[] stored = tree.store().call(() -> tree.store().block(file.stamp(), number));
      block = stored.length == 0 ? BlockOutputStream.ZEROS : stored;
      blockNumber = number;
    }
    return block;
  }

  private final class Range extends InputStream {
    private final long end;
    private final Runnable onClose;
    private long position;

    Range(long position, long end, Runnable onClose) {
      this.position = position;
      this.end = end;
      this.onClose = onClose;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      Objects.checkFromIndexSize(offset, length, target.length);
      if (position >= end) {
        return length == 0 ? 0 : -1;
      }
      int start = (int) (position % BlockOutputStream.BLOCK_BYTES);
      int count = Math.min(Math.min(length, available()), BlockOutputStream.BLOCK_BYTES - start);
      System.arraycopy(
          block(position / BlockOutputStream.BLOCK_BYTES), start, target, offset, count);
      position += count;
      return count;
    }

    @Override
    public int available() {
      return (int) Math.min(Integer.MAX_VALUE, Math.max(0, end - position));
    }

    @Override
    public long skip(long count) {
      long skipped = Math.max(0, Math.min(count, end - position));
      position += skipped;
      return skipped;
    }

    @Override
    public void close() {
      onClose.run();
    }
  }
}
