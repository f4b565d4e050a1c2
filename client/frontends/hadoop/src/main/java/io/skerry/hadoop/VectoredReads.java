package io.skerry.hadoop;

import io.skerry.client.FileReader;
import io.skerry.client.error.SkerryException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import org.apache.hadoop.fs.FileRange;
import org.apache.hadoop.fs.VectoredReadUtils;
import org.apache.hadoop.fs.impl.CombinedFileRange;

/// Reads multiple ranges of a file in parallel, coalescing nearby ranges into one read.
final class VectoredReads {
  private static final int ALIGNMENT = 1;

  /// A gap smaller than a storage block would be fetched with its neighbors anyway.
  private static final int MAX_GAP = 64 * 1024;

  private static final int MAX_MERGED_BYTES = 4 << 20;

  private final FileReader reader;
  private final Executor executor;

  /// Receives range lengths on the calling thread, because Spark attributes input bytes to tasks by
  /// thread.
  private final LongConsumer bytesRead;

  VectoredReads(FileReader reader, Executor executor, LongConsumer bytesRead) {
    this.reader = reader;
    this.executor = executor;
    this.bytesRead = bytesRead;
  }

  /// A requested range with its buffer and result.
  private record PendingRange(
      FileRange range, ByteBuffer target, CompletableFuture<ByteBuffer> result) {}

  /// @throws EOFException if a range extends outside the file
  /// @throws IllegalArgumentException if two ranges overlap
  void start(List<? extends FileRange> ranges, IntFunction<ByteBuffer> allocate)
      throws EOFException {

    List<CombinedFileRange> merged =
        VectoredReadUtils.mergeSortedRanges(
            sortAndValidate(ranges), ALIGNMENT, MAX_GAP, MAX_MERGED_BYTES);
    for (CombinedFileRange combined : merged) {
      List<PendingRange> pending = new ArrayList<>(combined.getUnderlying().size());
      for (FileRange range : combined.getUnderlying()) {
        CompletableFuture<ByteBuffer> result = new CompletableFuture<>();
        range.setData(result);
        bytesRead.accept(range.getLength());
        pending.add(new PendingRange(range, allocate.apply(range.getLength()), result));
      }
      executor.execute(() -> read(combined.getOffset(), combined.getLength(), pending));
    }
  }

  /// Sorts and validates the ranges. Hadoop's own validator has a different signature in almost
  /// every version.
  private List<FileRange> sortAndValidate(List<? extends FileRange> ranges) throws EOFException {
    List<FileRange> sorted = new ArrayList<>(ranges);
    sorted.sort(Comparator.comparingLong(FileRange::getOffset));
    long end = 0;
    for (FileRange range : sorted) {
      if (range.getLength() < 0) {
        throw new IllegalArgumentException(range + " has a negative length");
      }
      if (range.getOffset() < 0 || range.getOffset() > reader.size() - range.getLength()) {
        throw new EOFException(
            range + " is outside the file, which has " + reader.size() + " bytes");
      }
      if (range.getOffset() < end) {
        throw new IllegalArgumentException(range + " overlaps the previous range");
      }
      end = range.getOffset() + range.getLength();
    }
    return sorted;
  }

  private void read(long position, int length, List<PendingRange> pending) {
    try {
      byte[] bytes = new byte[length];
      int count = reader.read(position, bytes, 0, length);
      if (count < length) {
        throw new EOFException("unexpected end of file in range " + position + " + " + length);
      }
      for (PendingRange request : pending) {
        FileRange range = request.range();
        // Pooled buffers may be larger than requested.
        ByteBuffer target = request.target();
        target.put(bytes, (int) (range.getOffset() - position), range.getLength()).flip();
        request.result().complete(target);
      }
    } catch (SkerryException e) {
      fail(pending, HadoopExceptions.of(e));
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      fail(pending, e);
    }
  }

  private static void fail(List<PendingRange> pending, Throwable failure) {
    pending.forEach(request -> request.result().completeExceptionally(failure));
  }
}
