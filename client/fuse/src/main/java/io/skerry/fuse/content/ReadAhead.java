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

/// Reads one version of a file. Whoever reads in order is served from a stream, which fetches
/// ahead: the kernel asks for half a mebibyte or less at a time, which would wait for one storage
/// node after the other.
final class ReadAhead {
  /// Reads in order before a stream is begun.
  private static final int STREAK = 2;

  /// Then a read asks for its bytes by itself. Less would fetch them twice over a thin line.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// Searches go twice as far with each step: who walks through all holes of a file must not be
  /// told all its rest each time.
  private static final long MIN_SEARCH_BYTES = 64 << 10;

  private final SharedReader shared;
  private final FileReader reader;
  private final OpenStreams all;
  private final PrefetchedFiles early;
  private @Nullable StreamWindows stream;
  private long expected;
  private int streak;
  private boolean closed;

  ReadAhead(SharedReader shared, OpenStreams all, PrefetchedFiles early) {
    this.shared = shared;
    this.reader = shared.retain();
    this.all = all;
    this.early = early;
  }

  /// Where the next hole begins, or the next data, from a place within the file on.
  ///
  /// @throws FuseException ENXIO if no data follows
  long next(long offset, boolean hole) throws SkerryException, FuseException {
    long from = offset;
    for (long span = MIN_SEARCH_BYTES; from < reader.size(); from += span, span *= 2) {
      for (ContentLocation piece : reader.locations(from, span)) {
        if (piece.hole() == hole) {
          return piece.position();
        }
      }
    }
    if (!hole) {
      throw new FuseException(Errno.ENXIO);
    }
    return reader.size();
  }

  /// Announces one {@link #read}, which may then come after {@link #close}.
  ReadAhead forOneRead() {
    var _ = shared.retain();
    return this;
  }

  /// Reads all that is there of a stretch as long as the target.
  int read(long position, MemorySegment target) throws SkerryException {
    try {
      return copy(position, target);
    } finally {
      shared.release();
    }
  }

  private int copy(long position, MemorySegment target) throws SkerryException {
    int wanted = (int) Math.min(target.byteSize(), Math.max(0, reader.size() - position));
    if (wanted == 0) {
      return 0;
    }
    Optional<byte[]> whole = early.content(reader);
    if (whole.isPresent()) {
      target.copyFrom(MemorySegment.ofArray(whole.get()).asSlice(position, wanted));
      return wanted;
    }
    int done = streamed(position, target.asSlice(0, wanted));
    if (done < wanted) {
      byte[] rest = new byte[wanted - done];
      reader.read(position + done, rest, 0, rest.length);
      target.asSlice(done).copyFrom(MemorySegment.ofArray(rest));
    }
    return wanted;
  }

  private int streamed(long position, MemorySegment target) throws SkerryException {
    StreamWindows windows = streamFor(position, target.byteSize());
    try {
      return windows == null ? 0 : windows.copy(position, target, TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      String path = reader.status().path();
      throw new SkerryException(ErrorCode.UNAVAILABLE, path, path + ": interrupted while reading");
    }
  }

  /// The kernel's own reading ahead may ask a little out of order: by two requests, if they are
  /// long.
  private synchronized @Nullable StreamWindows streamFor(long position, long length) {
    boolean near = Math.abs(position - expected) <= Math.max(WINDOW_BYTES, 2 * length);
    expected = near ? Math.max(expected, position + length) : position + length;
    if (!near || (stream != null && stream.ended())) {
      forget();
    } else if (streak < STREAK) {
      streak++;
    } else if (stream == null && !closed) {
      stream = all.begin(reader::stream, position, reader.size());
    }
    return stream;
  }

  private void forget() {
    streak = 0;
    if (stream != null) {
      stream.end();
      stream = null;
    }
  }

  /// Gives the stream up. Reads that are under way go on.
  synchronized void close() {
    closed = true;
    early.forget(reader);
    forget();
    shared.release();
  }
}
