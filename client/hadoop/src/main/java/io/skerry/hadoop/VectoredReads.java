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

  private static final int MAX_TOGETHER = 4 << 20;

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
  private record Wanted(FileRange range, ByteBuffer target, CompletableFuture<ByteBuffer> result) {}

  /// @throws EOFException if a range extends outside the file
  /// @throws IllegalArgumentException if two ranges overlap
  void start(List<? extends FileRange> ranges, IntFunction<ByteBuffer> allocate)
      throws EOFException {

    List<CombinedFileRange> together =
        VectoredReadUtils.mergeSortedRanges(sorted(ranges), ALIGNMENT, MAX_GAP, MAX_TOGETHER);
    for (CombinedFileRange one : together) {
      List<Wanted> wanted = new ArrayList<>(one.getUnderlying().size());
      for (FileRange range : one.getUnderlying()) {
        CompletableFuture<ByteBuffer> result = new CompletableFuture<>();
        range.setData(result);
        bytesRead.accept(range.getLength());
        wanted.add(new Wanted(range, allocate.apply(range.getLength()), result));
      }
      executor.execute(() -> read(one.getOffset(), one.getLength(), wanted));
    }
  }

  /// Sorts and validates the ranges. Hadoop's own validator has a different signature in almost
  /// every version.
  private List<FileRange> sorted(List<? extends FileRange> ranges) throws EOFException {
    List<FileRange> sorted = new ArrayList<>(ranges);
    sorted.sort(Comparator.comparingLong(FileRange::getOffset));
    long end = 0;
    for (FileRange range : sorted) {
      if (range.getLength() < 0) {
        throw new IllegalArgumentException(range + " has a negative length");
      }
      if (range.getOffset() < 0 || range.getOffset() > reader.size() - range.getLength()) {
        throw new EOFException(range + " is outside the file, which has " + reader.size() + " bytes");
      }
      if (range.getOffset() < end) {
        throw new IllegalArgumentException(range + " overlaps the previous range");
      }
      end = range.getOffset() + range.getLength();
    }
    return sorted;
  }

  private void read(long position, int length, List<Wanted> wanted) {
    try {
      byte[] bytes = new byte[length];
      int count = reader.read(position, bytes, 0, length);
      if (count < length) {
        throw new EOFException("unexpected end of file in range " + position + " + " + length);
      }
      for (Wanted one : wanted) {
        FileRange range = one.range();
        // Pooled buffers may be larger than requested.
        ByteBuffer target = one.target();
        target.put(bytes, (int) (range.getOffset() - position), range.getLength()).flip();
        one.result().complete(target);
      }
    } catch (SkerryException e) {
      fail(wanted, HadoopExceptions.of(e));
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      fail(wanted, e);
    }
  }

  private static void fail(List<Wanted> wanted, Throwable failure) {
    wanted.forEach(one -> one.result().completeExceptionally(failure));
  }
}
