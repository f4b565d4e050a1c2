package io.skerry.client.nio;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A channel on an open file. Positional reads run concurrently; reads at the channel position use
/// read-ahead. Closing commits pending writes and aborts blocked reads.
final class SkerryFileChannel extends FileChannel {
  private final SkerryPath path;
  private final String clientPath;
  private final Options.OpenOptions options;
  private final ChannelContent content;
  private final Object positionLock = new Object();

  /// Incremented on every modification to invalidate read-ahead data.
  private final AtomicLong modCount = new AtomicLong();

  private long position;

  /// Atomic because `close` takes the stream without holding `positionLock`.
  private final AtomicReference<@Nullable InputStream> readAheadStream = new AtomicReference<>();

  private long readAheadPosition;
  private long readAheadModCount;

  private SkerryFileChannel(
      SkerryPath path, String clientPath, Options.OpenOptions options, ChannelContent content) {
    this.path = path;
    this.clientPath = clientPath;
    this.options = options;
    this.content = content;
  }

  static SkerryFileChannel open(SkerryPath path, Options.OpenOptions options, OptionalInt mode)
      throws IOException {
    String clientPath = path.clientPath();
    ChannelContent content =
        NioExceptions.call(path, () -> ChannelOpener.open(path, clientPath, options, mode));
    SkerryFileChannel channel = new SkerryFileChannel(path, clientPath, options, content);
    path.getFileSystem().register(channel);
    return channel;
  }

  boolean isReadable() {
    return options.read();
  }

  boolean isWritable() {
    return options.write();
  }

  private void requireOpen() throws ClosedChannelException {
    if (!isOpen()) {
      throw new ClosedChannelException();
    }
  }

  private void requireReadable() throws ClosedChannelException {
    requireOpen();
    if (!options.read()) {
      throw new NonReadableChannelException();
    }
  }

  private void requireWritable() throws ClosedChannelException {
    requireOpen();
    if (!options.write()) {
      throw new NonWritableChannelException();
    }
  }

  /// Runs a blocking call. Interrupting the thread closes the channel.
  private <T> T runInterruptibly(NioExceptions.Call<T> call) throws IOException {
    boolean completed = false;
    try {
      begin();
      requireOpen();
      T result = call.run();
      completed = true;
      return result;
    } catch (SkerryException e) {
      throw NioExceptions.of(e, path);
    } finally {
      if (!completed && Thread.currentThread().isInterrupted()) {
        // Using another channel during the call clears the thread's interrupt hook, leaving this
        // channel open. Register again to close it.
        begin();
      }
      end(completed);
    }
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    requireReadable();
    synchronized (positionLock) {
      int count = runInterruptibly(() -> readAhead(target));
      position += Math.max(0, count);
      return count;
    }
  }

  private int readAhead(ByteBuffer target) throws IOException {
    if (!target.hasRemaining()) {
      return 0;
    }
    if (position >= content.size()) {
      return -1;
    }
    long currentModCount = modCount.get();
    InputStream stream = readAheadStream.get();
    if (stream == null || readAheadPosition != position || readAheadModCount != currentModCount) {
      closeReadAhead();
      stream = content.stream(position);
      readAheadStream.set(stream);
      readAheadPosition = position;
      readAheadModCount = currentModCount;
      if (!isOpen()) {
        closeReadAhead();
        throw new ClosedChannelException();
      }
    }
    readAheadPosition = -1; // the stream position is unknown if the read fails
    int count = BufferTransfers.read(stream, target);
    readAheadPosition = position + Math.max(0, count);
    return count;
  }

  private void closeReadAhead() throws IOException {
    InputStream stream = readAheadStream.getAndSet(null);
    if (stream != null) {
      stream.close();
    }
  }

  @Override
  public int read(ByteBuffer target, long from) throws IOException {
    requirePosition(from);
    requireReadable();
    return runInterruptibly(() -> BufferTransfers.read(content, target, from));
  }

  @Override
  public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, targets.length);
    long total = 0;
    for (int i = offset; i < offset + length; i++) {
      int requested = targets[i].remaining();
      int count = read(targets[i]);
      if (count < 0) {
        return total == 0 ? -1 : total;
      }
      total += count;
      if (count < requested) {
        return total;
      }
    }
    return total;
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    requireWritable();
    synchronized (positionLock) {
      int start = source.position();
      try {
        return runInterruptibly(() -> writeAt(source, position));
      } finally {
        position += source.position() - start; // after a failure, the caller may write the rest
      }
    }
  }

  @Override
  public int write(ByteBuffer source, long to) throws IOException {
    requirePosition(to);
    requireWritable();
    return runInterruptibly(() -> writeAt(source, to));
  }

  /// Runs a modification, then invalidates read-ahead data, including data requested while it ran.
  private <T> T modify(NioExceptions.Call<T> change) throws IOException {
    try {
      return change.run();
    } finally {
      modCount.incrementAndGet();
    }
  }

  private int writeAt(ByteBuffer source, long to) throws IOException {
    int total = modify(() -> BufferTransfers.write(content, source, to));
    if (options.sync()) {
      content.sync();
    }
    return total;
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, sources.length);
    long total = 0;
    for (int i = offset; i < offset + length; i++) {
      total += write(sources[i]);
    }
    return total;
  }

  /// In append mode, returns the file size.
  @Override
  public long position() throws IOException {
    requireOpen();
    synchronized (positionLock) {
      return options.append() ? runInterruptibly(content::size) : position;
    }
  }

  @Override
  public FileChannel position(long requested) throws IOException {
    requirePosition(requested);
    requireOpen();
    synchronized (positionLock) {
      position = requested;
      return this;
    }
  }

  static void requirePosition(long position) {
    if (position < 0) {
      throw new IllegalArgumentException("Negative position: " + position);
    }
  }

  @Override
  public long size() throws IOException {
    requireOpen();
    return runInterruptibly(content::size);
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    if (size < 0) {
      throw new IllegalArgumentException("Negative size: " + size);
    }
    requireWritable();
    synchronized (positionLock) {
      NioExceptions.Call<Boolean> truncation =
          () -> {
            content.truncate(size);
            return true;
          };
      boolean unused = runInterruptibly(() -> modify(truncation));
      position = Math.min(position, size);
      return this;
    }
  }

  /// Commits data and attributes. They are durable and visible to all clients on return.
  @Override
  public void force(boolean metaData) throws IOException {
    requireOpen();
    NioExceptions.Call<Boolean> commit =
        () -> {
          content.sync();
          return true;
        };
    boolean unused = runInterruptibly(commit);
  }

  @Override
  public long transferTo(long from, long count, WritableByteChannel target) throws IOException {
    requireReadable();
    requirePosition(from);
    requirePosition(count);
    if (!target.isOpen()) {
      throw new ClosedChannelException();
    }
    return runInterruptibly(() -> {
      if (from >= content.size()) {
        return 0L;
      }
      try (InputStream in = content.stream(from)) {
        return BufferTransfers.transfer(in, count, target);
      }
    });
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long to, long count) throws IOException {
    requireWritable();
    requirePosition(to);
    requirePosition(count);
    if (!source.isOpen()) {
      throw new ClosedChannelException();
    }
    if (!options.append() && to > size()) {
      return 0;
    }
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BufferTransfers.BUFFER_BYTES, count));
    long total = 0;
    while (total < count) {
      buffer.clear().limit((int) Math.min(buffer.capacity(), count - total));
      int bytesRead = source.read(buffer);
      if (bytesRead <= 0) {
        break;
      }
      buffer.flip();
      total += write(buffer, to + total);
    }
    return total;
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long from, long size) {
    throw new UnsupportedOperationException(
        "memory mapping is not supported: the kernel cannot page in data that the client library"
            + " must decrypt");
  }

  @Override
  public FileLock lock(long from, long size, boolean shared) throws IOException {
    SkerryFileLock requested = new SkerryFileLock(this, from, size, shared);
    return Objects.requireNonNull(lock(requested, /* blocking= */ true));
  }

  @Override
  public @Nullable FileLock tryLock(long from, long size, boolean shared) throws IOException {
    return lock(new SkerryFileLock(this, from, size, shared), /* blocking= */ false);
  }

  /// @return the lock, or null if a conflicting lock is held
  @Nullable SkerryFileLock lock(SkerryFileLock requested, boolean blocking) throws IOException {
    if (requested.isShared()) {
      requireReadable();
    } else {
      requireWritable();
    }
    try {
      SkerryFileLock lock = path.getFileSystem().locks().lock(requested, content, blocking);
      modCount.incrementAndGet(); // data read ahead before the lock may be stale
      return lock;
    } catch (SkerryException e) {
      throw NioExceptions.of(e, path);
    }
  }

  @Override
  protected void implCloseChannel() throws IOException {
    path.getFileSystem().unregister(this);
    path.getFileSystem().locks().onChannelClosed(content);
    try {
      content.close();
    } catch (SkerryException e) {
      throw NioExceptions.of(e, path);
    } finally {
      closeReadAhead();
      if (options.deleteOnClose()) {
        delete();
      }
    }
  }

  private void delete() throws IOException {
    try {
      FileSystem files = path.getFileSystem().filesWhileClosing();
      FileStatus status = files.stat(clientPath);
      // Do not delete a different file that now has this name.
      if (content.isSameFile(
          status.isSymbolicLink() ? files.stat(clientPath, LinkPolicy.FOLLOW) : status)) {
        files.delete(PinnedPath.of(clientPath, status.inode()));
      }
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND && e.errorCode() != ErrorCode.STALE) {
        throw NioExceptions.of(e, path);
      }
    }
  }
}
