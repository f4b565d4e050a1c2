package io.skerry.client.internal.blockcache;

import io.skerry.client.config.ContentCache;
import io.skerry.client.internal.time.Timers;
import io.skerry.client.stats.ContentCacheStatistics;
import io.skerry.proto.types.ChunkId;
import io.skerry.transport.cache.BlockFiles;
import io.skerry.transport.cache.BlockFiles.BlockRange;
import io.skerry.transport.marshal.BlockRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/// The client's disk cache (ADR 0022). Writes to [BlockFiles] in the background, and treats its
/// failures as misses.
public final class DiskBlockCache implements AutoCloseable {
  /// Maximum number of queued writes. Further ranges are dropped if the disk cannot keep up.
  private static final int QUEUE_CAPACITY = 8;

  private static final long ERROR_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Path directory;
  private final BlockFiles files;
  private final ThreadPoolExecutor writer;
  private final LongAdder hitBytes = new LongAdder();
  private final LongAdder missedBytes = new LongAdder();
  private volatile Optional<String> lastError = Optional.empty();
  private volatile long failedAtNanos;

  private DiskBlockCache(ContentCache settings) {
    this.directory = settings.directory();
    this.files = BlockFiles.open(directory, settings.bytes());
    this.writer = Timers.newPool("skerry-content-cache", 1, QUEUE_CAPACITY);
    writer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
  }

  /// @throws IllegalArgumentException if the directory cannot be used
  public static DiskBlockCache open(ContentCache settings) {
    return new DiskBlockCache(settings);
  }

  /// Returns all blocks of a range, or an empty list if any is missing.
  ///
  /// @param firstBlockNumber the number to assign to the first block for decryption
  public List<BlockRun> read(BlockRange range, int firstBlockNumber) {
    List<BlockRun> runs = List.of();
    try {
      runs = files.read(range, firstBlockNumber);
    } catch (IOException e) {
      recordError(e);
    }
    long bytes = runs.stream().mapToLong(BlockRun::length).sum();
    hitBytes.add(bytes);
    missedBytes.add(bytes > 0 ? 0 : (long) range.blocks() * range.blockBytes());
    return runs;
  }

  /// Asynchronously caches blocks that decrypted successfully. The caller must not modify the
  /// buffers afterwards.
  public void put(BlockRange range, List<ByteBuffer> encrypted) {
    if (lastError.isEmpty() || System.nanoTime() - failedAtNanos > ERROR_BACKOFF_NANOS) {
      writer.execute(() -> write(range, encrypted));
    }
  }

  private void write(BlockRange range, List<ByteBuffer> encrypted) {
    try {
      files.write(range, encrypted);
      lastError = Optional.empty();
    } catch (IOException e) {
      recordError(e);
    }
  }

  /// Removes a chunk whose cached blocks failed decryption.
  public void invalidate(ChunkId chunk) {
    try {
      files.delete(chunk);
    } catch (IOException e) {
      recordError(e);
    }
  }

  private void recordError(IOException failure) {
    failedAtNanos = System.nanoTime();
    lastError = Optional.of(directory + ": " + failure);
  }

  public ContentCacheStatistics statistics() {
    return new ContentCacheStatistics(hitBytes.sum(), missedBytes.sum(), lastError);
  }

  /// Discards queued writes.
  @Override
  public void close() {
    writer.shutdownNow();
  }
}
