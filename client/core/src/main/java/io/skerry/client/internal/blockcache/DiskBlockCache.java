package io.skerry.client.internal.blockcache;

import io.skerry.client.config.ContentCache;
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
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/// Caches encrypted blocks on disk, in one file per chunk (ADR 0062). Chunks are immutable, so
/// entries are never stale; a corrupt block fails decryption and is fetched again. Each block has a
/// fixed slot with a length prefix that is written last. Length 0 marks an empty slot.
public final class DiskBlockCache implements AutoCloseable {
  private static final String SUFFIX = ".blocks";
  private static final int LENGTH_BYTES = 4;

  /// Maximum number of queued writes. Further ranges are dropped if the disk cannot keep up.
  private static final int QUEUE = 8;

  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Path directory;
  private final DiskCacheEvictor room;
  private final ThreadPoolExecutor writer;
  private final LongAdder hitBytes = new LongAdder();
  private final LongAdder missedBytes = new LongAdder();
  private volatile Optional<String> problem = Optional.empty();
  private volatile long pausedNanos;

  /// Consecutive blocks of a chunk.
  ///
  /// @param blockBytes plaintext bytes of a block
  public record Place(ChunkId chunk, int firstBlock, int blocks, int blockBytes) {
    private long slotBytes() {
      return (long) LENGTH_BYTES + blockBytes + BlockLayout.TAG_BYTES;
    }

    private long slot(int index) {
      return (firstBlock + index) * slotBytes();
    }
  }

  private DiskBlockCache(ContentCache settings) {
    this.directory = settings.directory();
    this.room =
        new DiskCacheEvictor(
            directory, SUFFIX, settings.bytes(), DiskCacheEvictor.ofDisk(directory));
    this.writer =
        new ThreadPoolExecutor(
            1,
            1,
            10,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUE),
            DiskBlockCache::thread,
            new ThreadPoolExecutor.DiscardPolicy());
    writer.allowCoreThreadTimeOut(true);
  }

  private static Thread thread(Runnable work) {
    Thread thread = new Thread(work, "skerry-content-cache");
    thread.setDaemon(true);
    return thread;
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
      throw new IllegalArgumentException("content cache " + directory + " cannot be created: " + e, e);
    }
    if (!Files.isWritable(directory)) {
      throw new IllegalArgumentException("content cache " + directory + " is not writable");
    }
    return new DiskBlockCache(settings);
  }

  /// Returns all blocks of a range, or an empty list if any is missing.
  ///
  /// @param firstBlockNumber the number to assign to the first block for decryption
  public List<BlockRun> read(Place place, int number) {
    List<BlockRun> runs = List.of();
    Path file = file(place.chunk());
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      runs = runs(place, number, bytes(place, channel));
      Files.setLastModifiedTime(file, FileTime.fromMillis(System.currentTimeMillis()));
    } catch (NoSuchFileException | ClosedByInterruptException e) {
      // Not cached, evicted concurrently, or the read was cancelled.
    } catch (IOException e) {
      trouble(e);
    }
    long bytes = runs.stream().mapToLong(BlockRun::length).sum();
    hitBytes.add(bytes);
    missedBytes.add(bytes > 0 ? 0 : (long) place.blocks() * place.blockBytes());
    return runs;
  }

  private static ByteBuffer bytes(Place place, FileChannel channel) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(place.blocks() * place.slotBytes()));
    long from = place.slot(0);
    while (bytes.hasRemaining() && channel.read(bytes, from + bytes.position()) > 0) {
      // The last block of a chunk may be shorter than its slot.
    }
    return bytes.flip();
  }

  private static List<BlockRun> runs(Place place, int number, ByteBuffer bytes) {
    List<BlockRun> runs = new ArrayList<>(place.blocks());
    for (int i = 0; i < place.blocks(); i++) {
      long at = i * place.slotBytes();
      int length = at + LENGTH_BYTES <= bytes.limit() ? bytes.getInt((int) at) : 0;
      long from = at + LENGTH_BYTES;
      if (length <= 0
          || length > place.slotBytes() - LENGTH_BYTES
          || from + length > bytes.limit()) {
        return List.of();
      }
      int start = bytes.arrayOffset() + (int) from;
      BlockRun run = new BlockRun(number + i, new int[1], bytes.array(), start, length);
      runs.add(run.withLengths(new int[] {length}));
    }
    return runs;
  }

  /// Asynchronously caches blocks that decrypted successfully. The caller must not modify the
  /// buffers afterwards.
  public void keep(Place place, List<ByteBuffer> encrypted) {
    if (problem.isEmpty() || System.nanoTime() - pausedNanos > PAUSE_NANOS) {
      writer.execute(() -> write(place, encrypted));
    }
  }

  private void write(Place place, List<ByteBuffer> encrypted) {
    try {
      room.before(place.blocks() * place.slotBytes());
      try (FileChannel channel =
          FileChannel.open(
              file(place.chunk()), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        for (int i = 0; i < encrypted.size(); i++) {
          ByteBuffer block = encrypted.get(i).duplicate();
          ByteBuffer length = ByteBuffer.allocate(LENGTH_BYTES).putInt(0, block.remaining());
          write(channel, block, place.slot(i) + LENGTH_BYTES);
          write(channel, length, place.slot(i));
        }
      }
      problem = Optional.empty();
    } catch (IOException e) {
      trouble(e);
    }
  }

  private static void write(FileChannel channel, ByteBuffer bytes, long position)
      throws IOException {
    long at = position;
    while (bytes.hasRemaining()) {
      at += channel.write(bytes, at);
    }
  }

  /// Removes a chunk whose cached blocks failed decryption.
  public void forget(ChunkId chunk) {
    try {
      Files.deleteIfExists(file(chunk));
    } catch (IOException e) {
      trouble(e);
    }
  }

  private void trouble(IOException failure) {
    pausedNanos = System.nanoTime();
    problem = Optional.of(directory + ": " + failure);
  }

  private Path file(ChunkId chunk) {
    return directory.resolve(chunk + SUFFIX);
  }

  public ContentCacheStatistics statistics() {
    return new ContentCacheStatistics(hitBytes.sum(), missedBytes.sum(), problem);
  }

  /// Discards queued writes.
  @Override
  public void close() {
    writer.shutdownNow();
  }
}
