package io.skerry.client.internal.blockcache;

import io.skerry.client.config.ContentCache;
import io.skerry.client.internal.time.Timers;
import io.skerry.client.stats.ContentCacheStatistics;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.transport.marshal.BlockRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/// Caches encrypted blocks on disk, in one file per chunk (ADR 0022). A block that is corrupt, or
/// belongs to an earlier chunk with the same ID, fails decryption and is fetched again. Each block
/// has a fixed slot with a length prefix that is written last. Length 0 marks an empty slot.
public final class DiskBlockCache implements AutoCloseable {
  private static final String SUFFIX = ".blocks";
  private static final int LENGTH_BYTES = 4;

  /// Maximum number of queued writes. Further ranges are dropped if the disk cannot keep up.
  private static final int QUEUE_CAPACITY = 8;

  private static final long ERROR_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Path directory;
  private final DiskCacheEvictor evictor;
  private final ThreadPoolExecutor writer;
  private final LongAdder hitBytes = new LongAdder();
  private final LongAdder missedBytes = new LongAdder();
  private volatile Optional<String> lastError = Optional.empty();
  private volatile long failedAtNanos;

  /// Consecutive blocks of a chunk.
  ///
  /// @param blockBytes plaintext bytes of a block
  public record BlockRange(ChunkId chunk, int firstBlock, int blocks, int blockBytes) {
    private long slotBytes() {
      return (long) LENGTH_BYTES + blockBytes + BlockLayout.TAG_BYTES;
    }

    private long slotOffset(int index) {
      return (firstBlock + index) * slotBytes();
    }
  }

  private DiskBlockCache(ContentCache settings) {
    this.directory = settings.directory();
    this.evictor =
        new DiskCacheEvictor(
            directory, SUFFIX, settings.bytes(), DiskCacheEvictor.ofDisk(directory));
    this.writer = Timers.newPool("skerry-content-cache", 1, QUEUE_CAPACITY);
    writer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
  }

  /// @throws IllegalArgumentException if the directory cannot be used
  public static DiskBlockCache open(ContentCache settings) {
    Path directory = settings.directory();
    try {
      if (!Files.isDirectory(directory)) {
        Files.createDirectories(
            directory,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      }
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "content cache " + directory + " cannot be created: " + e, e);
    }
    if (!Files.isWritable(directory)) {
      throw new IllegalArgumentException("content cache " + directory + " is not writable");
    }
    return new DiskBlockCache(settings);
  }

  /// Returns all blocks of a range, or an empty list if any is missing.
  ///
  /// @param firstBlockNumber the number to assign to the first block for decryption
  public List<BlockRun> read(BlockRange range, int firstBlockNumber) {
    List<BlockRun> runs = List.of();
    Path file = file(range.chunk());
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      runs = parseSlots(range, firstBlockNumber, readSlots(range, channel));
      Files.setLastModifiedTime(file, FileTime.fromMillis(System.currentTimeMillis()));
    } catch (NoSuchFileException | ClosedByInterruptException e) {
      // Not cached, evicted concurrently, or the read was cancelled.
    } catch (IOException e) {
      recordError(e);
    }
    long bytes = runs.stream().mapToLong(BlockRun::length).sum();
    hitBytes.add(bytes);
    missedBytes.add(bytes > 0 ? 0 : (long) range.blocks() * range.blockBytes());
    return runs;
  }

  private static ByteBuffer readSlots(BlockRange range, FileChannel channel) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(range.blocks() * range.slotBytes()));
    long from = range.slotOffset(0);
    while (bytes.hasRemaining() && channel.read(bytes, from + bytes.position()) > 0) {
      // The last block of a chunk may be shorter than its slot.
    }
    return bytes.flip();
  }

  private static List<BlockRun> parseSlots(
      BlockRange range, int firstBlockNumber, ByteBuffer bytes) {
    List<BlockRun> runs = new ArrayList<>(range.blocks());
    for (int i = 0; i < range.blocks(); i++) {
      long offset = i * range.slotBytes();
      int length = offset + LENGTH_BYTES <= bytes.limit() ? bytes.getInt((int) offset) : 0;
      long from = offset + LENGTH_BYTES;
      if (length <= 0
          || length > range.slotBytes() - LENGTH_BYTES
          || from + length > bytes.limit()) {
        return List.of();
      }
      int start = bytes.arrayOffset() + (int) from;
      BlockRun run = new BlockRun(firstBlockNumber + i, new int[1], bytes.array(), start, length);
      runs.add(run.withLengths(new int[] {length}));
    }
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
      evictor.reserve(range.blocks() * range.slotBytes());
      try (FileChannel channel =
          FileChannel.open(
              file(range.chunk()), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        for (int i = 0; i < encrypted.size(); i++) {
          ByteBuffer block = encrypted.get(i).duplicate();
          ByteBuffer length = ByteBuffer.allocate(LENGTH_BYTES).putInt(0, block.remaining());
          write(channel, block, range.slotOffset(i) + LENGTH_BYTES);
          write(channel, length, range.slotOffset(i));
        }
      }
      lastError = Optional.empty();
    } catch (IOException e) {
      recordError(e);
    }
  }

  private static void write(FileChannel channel, ByteBuffer bytes, long position)
      throws IOException {
    long offset = position;
    while (bytes.hasRemaining()) {
      offset += channel.write(bytes, offset);
    }
  }

  /// Removes a chunk whose cached blocks failed decryption.
  public void invalidate(ChunkId chunk) {
    try {
      Files.deleteIfExists(file(chunk));
    } catch (IOException e) {
      recordError(e);
    }
  }

  private void recordError(IOException failure) {
    failedAtNanos = System.nanoTime();
    lastError = Optional.of(directory + ": " + failure);
  }

  private Path file(ChunkId chunk) {
    return directory.resolve(chunk + SUFFIX);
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
