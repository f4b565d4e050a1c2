package io.skerry.hadoop;

import io.skerry.client.FileReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.IntFunction;
import org.apache.hadoop.fs.ByteBufferPositionedReadable;
import org.apache.hadoop.fs.ByteBufferReadable;
import org.apache.hadoop.fs.CanUnbuffer;
import org.apache.hadoop.fs.FSExceptionMessages;
import org.apache.hadoop.fs.FSInputStream;
import org.apache.hadoop.fs.FileRange;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.StreamCapabilities;
import org.apache.hadoop.fs.statistics.IOStatistics;
import org.apache.hadoop.fs.statistics.IOStatisticsSource;
import org.apache.hadoop.fs.statistics.StreamStatisticNames;
import org.apache.hadoop.fs.statistics.impl.IOStatisticsBinding;
import org.apache.hadoop.fs.statistics.impl.IOStatisticsStore;

/// Reads one version of a file with sequential, positioned or vectored reads. Thread-safe;
/// positioned reads run concurrently.
final class SkerryInputStream extends FSInputStream
    implements ByteBufferReadable,
        ByteBufferPositionedReadable,
        CanUnbuffer,
        StreamCapabilities,
        IOStatisticsSource {
  private static final int COPY_BUFFER_BYTES = 1 << 20;

  private final SkerryFileSystem owner;
  private final FileReader reader;
  private final ReadCursor cursor;
  private final FileSystem.Statistics statistics;
  private final IOStatisticsStore counters =
      IOStatisticsBinding.iostatisticsStore()
          .withCounters(
              StreamStatisticNames.STREAM_READ_BYTES,
              StreamStatisticNames.STREAM_READ_OPERATIONS,
              StreamStatisticNames.STREAM_READ_SEEK_OPERATIONS,
              StreamStatisticNames.STREAM_READ_VECTORED_OPERATIONS)
          .build();
  private long position;
  private volatile boolean closed;

  /// @param owner referenced so that garbage collection does not close its connection while the
  ///   stream is in use
  SkerryInputStream(SkerryFileSystem owner, FileReader reader, ReadPolicy policy) {
    this.owner = owner;
    this.reader = reader;
    this.cursor = new ReadCursor(reader, policy);
    this.statistics = owner.streamStatistics();
  }

  /// Returns the etag of the version being read.
  String etag() {
    return SkerryFileStatus.etag(reader.status());
  }

  private void requireOpen() throws IOException {
    if (closed) {
      throw new IOException(reader.status().path() + ": " + FSExceptionMessages.STREAM_IS_CLOSED);
    }
    owner.requireOpen();
  }

  @Override
  public synchronized int read() throws IOException {
    byte[] singleByte = new byte[1];
    return read(singleByte, 0, 1) < 0 ? -1 : singleByte[0] & 0xff;
  }

  @Override
  public synchronized int read(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    requireOpen();
    if (length == 0) {
      return 0;
    }
    if (position >= reader.size()) {
      return -1;
    }
    int count = HadoopExceptions.call(() -> cursor.read(position, bytes, offset, length));
    position += count;
    countRead(count);
    return count;
  }

  private void countRead(long bytes) {
    counters.incrementCounter(StreamStatisticNames.STREAM_READ_OPERATIONS);
    countBytes(bytes);
  }

  private void countBytes(long bytes) {
    counters.incrementCounter(StreamStatisticNames.STREAM_READ_BYTES, bytes);
    statistics.incrementBytesRead(bytes);
  }

  @Override
  public int read(long from, byte[] bytes, int offset, int length) throws IOException {
    requireOpen();
    validatePositionedReadArgs(from, bytes, offset, length);
    if (length == 0) {
      return 0;
    }
    int count = HadoopExceptions.call(() -> reader.read(from, bytes, offset, length));
    countRead(Math.max(0, count));
    return count;
  }

  @Override
  public synchronized int read(ByteBuffer target) throws IOException {
    requireOpen();
    if (!target.hasRemaining()) {
      return 0;
    }
    if (target.hasArray()) {
      int offset = target.arrayOffset() + target.position();
      int count = read(target.array(), offset, target.remaining());
      target.position(target.position() + Math.max(0, count));
      return count;
    }
    byte[] buffer = newCopyBuffer(position, target);
    int count = read(buffer, 0, buffer.length);
    target.put(buffer, 0, Math.max(0, count));
    return count;
  }

  private long remaining(long from) {
    return Math.max(0, reader.size() - from);
  }

  /// Allocates a bounded array for copying into a direct buffer, which may be larger than the heap.
  private byte[] newCopyBuffer(long from, ByteBuffer target) {
    long limit = Math.max(1, Math.min(COPY_BUFFER_BYTES, remaining(from)));
    return new byte[(int) Math.min(target.remaining(), limit)];
  }

  @Override
  public int read(long from, ByteBuffer target) throws IOException {
    requireOpen();
    if (from < 0) {
      throw new EOFException(FSExceptionMessages.NEGATIVE_SEEK);
    }
    if (target.hasArray()) {
      int offset = target.arrayOffset() + target.position();
      int count = read(from, target.array(), offset, target.remaining());
      target.position(target.position() + Math.max(0, count));
      return count;
    }
    byte[] buffer = newCopyBuffer(from, target);
    int total = 0;
    while (target.hasRemaining()) {
      int count = read(from + total, buffer, 0, Math.min(buffer.length, target.remaining()));
      if (count < 0) {
        return total == 0 ? -1 : total;
      }
      target.put(buffer, 0, count);
      total += count;
    }
    return total;
  }

  @Override
  public void readFully(long from, ByteBuffer target) throws IOException {
    long offset = from;
    while (target.hasRemaining()) {
      int count = read(offset, target);
      if (count < 0) {
        throw new EOFException(FSExceptionMessages.EOF_IN_READ_FULLY);
      }
      offset += count;
    }
  }

  @Override
  public void readVectored(List<? extends FileRange> ranges, IntFunction<ByteBuffer> allocate)
      throws IOException {
    requireOpen();
    counters.incrementCounter(StreamStatisticNames.STREAM_READ_VECTORED_OPERATIONS);
    owner.count(OperationCounters.VECTORED_READS);
    new VectoredReads(reader, owner.workers(), this::countBytes).start(ranges, allocate);
  }

  @Override
  public synchronized void seek(long targetPosition) throws IOException {
    requireOpen();
    if (targetPosition < 0) {
      throw new EOFException(FSExceptionMessages.NEGATIVE_SEEK + ": " + targetPosition);
    }
    if (targetPosition > reader.size()) {
      throw new EOFException(FSExceptionMessages.CANNOT_SEEK_PAST_EOF + ": " + targetPosition);
    }
    counters.incrementCounter(StreamStatisticNames.STREAM_READ_SEEK_OPERATIONS);
    position = targetPosition;
  }

  @Override
  public synchronized long skip(long count) throws IOException {
    requireOpen();
    long skipped = Math.max(0, Math.min(count, remaining(position)));
    position += skipped;
    return skipped;
  }

  @Override
  public synchronized long getPos() {
    return position;
  }

  /// Always returns false: reads fail over to another replica automatically.
  @Override
  public boolean seekToNewSource(long targetPosition) {
    return false;
  }

  @Override
  public synchronized int available() throws IOException {
    requireOpen();
    return (int) Math.min(Integer.MAX_VALUE, remaining(position));
  }

  @Override
  public synchronized void unbuffer() {
    try {
      cursor.release();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Not synchronized, so that it can abort reads in progress.
  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      CopyTracker.closed();
      reader.close();
      unbuffer();
    }
  }

  @Override
  public boolean hasCapability(String capability) {
    return switch (capability.toLowerCase(Locale.ROOT)) {
      case StreamCapabilities.READBYTEBUFFER,
          StreamCapabilities.PREADBYTEBUFFER,
          StreamCapabilities.UNBUFFER,
          StreamCapabilities.VECTOREDIO,
          StreamCapabilities.IOSTATISTICS ->
          true;
      default -> false;
    };
  }

  @Override
  public IOStatistics getIOStatistics() {
    return counters;
  }

  @Override
  public String toString() {
    return reader.status().path() + " at " + getPos() + ' ' + counters;
  }
}
