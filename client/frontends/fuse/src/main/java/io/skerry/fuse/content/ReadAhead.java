package io.skerry.fuse.content;

import static io.skerry.fuse.content.StreamWindows.WINDOW_BYTES;

import io.skerry.client.ContentLocation;
import io.skerry.client.FileReader;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.prefetch.PrefetchedFiles;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.proto.types.ErrorCode;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads one version of a file, switching to a read-ahead stream on sequential access. The kernel
/// requests at most 512 KiB at a time, so without read-ahead the storage nodes would be read one
/// after another.
final class ReadAhead {
  /// Number of sequential reads before a stream is started.
  private static final int SEQUENTIAL_THRESHOLD = 2;

  /// How long a read waits for the stream before fetching directly. A shorter timeout would fetch
  /// data twice on low-bandwidth links.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// Initial span of a hole search, doubled at each step. This avoids fetching all remaining
  /// extents on every seek when an application iterates over the holes.
  private static final long MIN_SEARCH_BYTES = 64 << 10;

  private final SharedReader shared;
  private final FileReader reader;
  private final OpenStreams streams;
  private final PrefetchedFiles prefetched;
  private @Nullable StreamWindows stream;
  private long expectedOffset;
  private int sequentialReads;
  private boolean closed;

  ReadAhead(SharedReader shared, OpenStreams streams, PrefetchedFiles prefetched) {
    this.shared = shared;
    this.reader = shared.retain();
    this.streams = streams;
    this.prefetched = prefetched;
  }

  /// Finds the next hole or data region from an offset within the file.
  ///
  /// @throws FuseException ENXIO if no data follows
  long seek(long offset, boolean hole) throws SkerryException, FuseException {
    long from = offset;
    for (long span = MIN_SEARCH_BYTES; from < reader.size(); from += span, span *= 2) {
      for (ContentLocation location : reader.locations(from, span)) {
        if (location.hole() == hole) {
          return location.position();
        }
      }
    }
    if (!hole) {
      throw new FuseException(Errno.ENXIO);
    }
    return reader.size();
  }

  /// Takes a reference for one {@link #read}, which may then run after {@link #close}.
  ReadAhead retainForRead() {
    var _ = shared.retain();
    return this;
  }

  /// Reads until `target` is full or the file ends, then releases the reference taken by {@link
  /// #retainForRead}.
  int read(long position, MemorySegment target) throws SkerryException {
    try {
      return copy(position, target);
    } finally {
      shared.release();
    }
  }

  private int copy(long position, MemorySegment target) throws SkerryException {
    int length = (int) Math.min(target.byteSize(), Math.max(0, reader.size() - position));
    if (length == 0) {
      return 0;
    }
    Optional<byte[]> prefetchedData = prefetched.content(reader);
    if (prefetchedData.isPresent()) {
      target.copyFrom(MemorySegment.ofArray(prefetchedData.get()).asSlice(position, length));
      return length;
    }
    int done = readFromStream(position, target.asSlice(0, length));
    if (done < length) {
      byte[] rest = new byte[length - done];
      reader.read(position + done, rest, 0, rest.length);
      target.asSlice(done).copyFrom(MemorySegment.ofArray(rest));
    }
    return length;
  }

  private int readFromStream(long position, MemorySegment target) throws SkerryException {
    StreamWindows windows = streamFor(position, target.byteSize());
    try {
      return windows == null ? 0 : windows.copy(position, target, TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      String path = reader.status().path();
      throw SkerryException.of(ErrorCode.UNAVAILABLE, path, "interrupted while reading");
    }
  }

  /// Detects sequential access. Kernel read-ahead requests may be reordered, so offsets within one
  /// window or two request lengths count as sequential.
  private synchronized @Nullable StreamWindows streamFor(long position, long length) {
    boolean sequential = Math.abs(position - expectedOffset) <= Math.max(WINDOW_BYTES, 2 * length);
    expectedOffset = sequential ? Math.max(expectedOffset, position + length) : position + length;
    if (!sequential || (stream != null && stream.isClosed())) {
      resetStream();
    } else if (sequentialReads < SEQUENTIAL_THRESHOLD) {
      sequentialReads++;
    } else if (stream == null && !closed) {
      stream = streams.tryOpen(reader::stream, position, reader.size());
    }
    return stream;
  }

  private void resetStream() {
    sequentialReads = 0;
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }

  /// Closes the stream. Reads in progress still complete.
  synchronized void close() {
    closed = true;
    prefetched.release(reader);
    resetStream();
    shared.release();
  }
}
