package io.skerry.transport.cache;

import io.skerry.proto.files.PrivateFiles;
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
import java.util.ArrayList;
import java.util.List;

/// Caches encrypted blocks on disk, in one file per chunk (ADR 0022). Nothing is synced or
/// verified: a block that is corrupt, or belongs to an earlier chunk with the same ID, fails
/// decryption and is fetched again. Each block has a fixed slot with a length prefix that is
/// written last. Length 0 marks an empty slot. Thread-safe.
public final class BlockFiles {
  private static final String SUFFIX = ".blocks";
  private static final int LENGTH_BYTES = 4;

  private final Path directory;
  private final DiskCacheEvictor evictor;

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

  private BlockFiles(Path directory, long maxBytes) {
    this.directory = directory;
    this.evictor =
        new DiskCacheEvictor(directory, SUFFIX, maxBytes, DiskCacheEvictor.ofDisk(directory));
  }

  /// Opens a directory, which is created if necessary.
  ///
  /// @param maxBytes the total size above which the least recently used files are deleted
  /// @throws IllegalArgumentException if the directory cannot be used
  public static BlockFiles open(Path directory, long maxBytes) {
    try {
      PrivateFiles.createDirectories(directory);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "content cache " + directory + " cannot be created: " + e, e);
    }
    if (!Files.isWritable(directory)) {
      throw new IllegalArgumentException("content cache " + directory + " is not writable");
    }
    return new BlockFiles(directory, maxBytes);
  }

  /// Returns one run for each block of a range, or an empty list if any is missing. The runs have
  /// no valid checksums.
  ///
  /// @param firstBlockNumber the number to assign to the first block for decryption
  public List<BlockRun> read(BlockRange range, int firstBlockNumber) throws IOException {
    List<BlockRun> runs = List.of();
    Path file = file(range.chunk());
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      runs = parseSlots(range, firstBlockNumber, readSlots(range, channel));
      Files.setLastModifiedTime(file, FileTime.fromMillis(System.currentTimeMillis()));
    } catch (NoSuchFileException | ClosedByInterruptException e) {
      // Not cached, evicted concurrently, or the read was cancelled.
    }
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

  /// Stores the blocks of a range, evicting other files if necessary.
  ///
  /// @throws IOException also if other data leaves too little space on the disk
  public void write(BlockRange range, List<ByteBuffer> encrypted) throws IOException {
    reserve(range.slotBytes()); // a full disk must not gain empty files
    try (FileChannel channel =
        FileChannel.open(
            file(range.chunk()), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      for (int i = 0; i < encrypted.size(); i++) {
        if (i > 0) {
          reserve(range.slotBytes());
        }
        ByteBuffer block = encrypted.get(i).duplicate();
        ByteBuffer length = ByteBuffer.allocate(LENGTH_BYTES).putInt(0, block.remaining());
        write(channel, block, range.slotOffset(i) + LENGTH_BYTES);
        write(channel, length, range.slotOffset(i));
      }
    }
  }

  private synchronized void reserve(long bytes) throws IOException {
    evictor.reserve(bytes);
  }

  private static void write(FileChannel channel, ByteBuffer bytes, long position)
      throws IOException {
    long offset = position;
    while (bytes.hasRemaining()) {
      offset += channel.write(bytes, offset);
    }
  }

  /// Removes all blocks of a chunk.
  public void delete(ChunkId chunk) throws IOException {
    Files.deleteIfExists(file(chunk));
  }

  private Path file(ChunkId chunk) {
    return directory.resolve(chunk + SUFFIX);
  }
}
