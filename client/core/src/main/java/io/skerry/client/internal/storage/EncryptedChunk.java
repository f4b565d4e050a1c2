package io.skerry.client.internal.storage;

import io.skerry.client.internal.crypto.BlockCompressor;
import io.skerry.client.internal.crypto.ChunkCipher;
import io.skerry.proto.types.BlockLayout;
import io.skerry.transport.marshal.ArrayPool;
import io.skerry.transport.marshal.BlockRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Compresses and encrypts the blocks of a chunk and buffers the frames until the chunk is durable.
/// The plaintext is not retained, because a retry can decrypt the frames.
public final class EncryptedChunk {
  private final int blockBytes;
  private final ArrayPool buffers;
  private final BlockCompressor compressor;
  private final List<BlockRun> frames = new ArrayList<>();
  private ChunkCipher cipher;
  private CRC32C whole = new CRC32C();
  private int blocks;
  private int length;
  private long encryptedBytes;

  public EncryptedChunk(
      ChunkCipher cipher, int blockBytes, ArrayPool buffers, BlockCompressor compressor) {
    this.cipher = cipher;
    this.blockBytes = blockBytes;
    this.buffers = buffers;
    this.compressor = compressor;
  }

  /// Encrypts the next frame. Only the chunk's last block may be partial.
  public BlockRun add(byte[] plain, int offset, int count) {
    int run = (count + blockBytes - 1) / blockBytes;
    byte[] encrypted = buffers.take(count + run * BlockLayout.TAG_BYTES);
    int[] lengths = new int[run];
    int at = 0;
    for (int i = 0; i < run; i++) {
      int from = offset + i * blockBytes;
      int bytes = Math.min(blockBytes, count - i * blockBytes);
      int smaller = compressor.compress(plain, from, bytes, encrypted, at);
      if (smaller > 0) {
        cipher.encryptCompressed(
            blocks + i, ByteBuffer.wrap(encrypted, at, smaller), encrypted, at);
      } else {
        cipher.encrypt(blocks + i, ByteBuffer.wrap(plain, from, bytes), encrypted, at);
      }
      lengths[i] = (smaller > 0 ? smaller : bytes) + BlockLayout.TAG_BYTES;
      at += lengths[i];
    }
    boolean compressed = at < count + run * BlockLayout.TAG_BYTES;
    BlockRun frame = frame(blocks, encrypted, lengths, compressed);
    blocks += run;
    length += count;
    kept(frame);
    return frame;
  }

  private static BlockRun frame(
      int firstBlock, byte[] encrypted, int[] lengths, boolean compressed) {
    int[] checksums = new int[lengths.length];
    int at = 0;
    for (int i = 0; i < lengths.length; i++) {
      checksums[i] = checksum(encrypted, at, lengths[i]);
      at += lengths[i];
    }
    BlockRun frame = new BlockRun(firstBlock, checksums, encrypted, 0, at);
    return compressed ? frame.withLengths(lengths) : frame;
  }

  private static int checksum(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  private void kept(BlockRun frame) {
    whole.update(frame.bytes(), frame.offset(), frame.length());
    encryptedBytes += frame.length();
    frames.add(frame);
  }

  /// Re-encrypts all frames for a new chunk ID, preserving compression. Uses new arrays, because a
  /// connection may still reference the old ones.
  public void encryptAgain(ChunkCipher other) {
    List<BlockRun> old = List.copyOf(frames);
    frames.clear();
    whole = new CRC32C();
    encryptedBytes = 0;
    byte[] content = new byte[Math.min(blockBytes, length)];
    old.forEach(frame -> kept(encryptedAgain(frame, other, content)));
    cipher = other;
  }

  private BlockRun encryptedAgain(BlockRun frame, ChunkCipher other, byte[] content) {
    byte[] encrypted = buffers.take(frame.bytes().length);
    int[] lengths = new int[frame.blocks()];
    int at = 0;
    for (int i = 0; i < lengths.length; i++) {
      int block = frame.firstBlock() + i;
      int full = BlockLayout.plainBytes(length, blockBytes, block) + BlockLayout.TAG_BYTES;
      lengths[i] = frame.measured() ? frame.length(i) : full;
      ByteBuffer before = ByteBuffer.wrap(frame.bytes(), frame.offset() + at, lengths[i]);
      ByteBuffer plain = ByteBuffer.wrap(content, 0, lengths[i] - BlockLayout.TAG_BYTES);
      boolean opened;
      if (lengths[i] < full) {
        opened = cipher.openCompressed(block, before, content);
        other.encryptCompressed(block, plain, encrypted, at);
      } else {
        opened = cipher.open(block, before, content, 0);
        other.encrypt(block, plain, encrypted, at);
      }
      if (!opened) {
        throw new IllegalStateException("a buffered block was corrupted in memory");
      }
      at += lengths[i];
    }
    return frame(frame.firstBlock(), encrypted, lengths, frame.measured());
  }

  public List<BlockRun> frames() {
    return frames;
  }

  /// Returns the plaintext length in bytes.
  public int length() {
    return length;
  }

  /// Returns the CRC-32C of all encrypted blocks in order.
  public int checksum() {
    return (int) whole.getValue();
  }

  public ChunkUpload.Sum sum() {
    return new ChunkUpload.Sum(length, checksum(), encryptedBytes);
  }

  /// Drops the frames.
  ///
  /// @param recycle whether to return the arrays to the pool, which is safe only if no connection
  ///   references them
  public void release(boolean nobodyHolds) {
    if (nobodyHolds) {
      frames.forEach(frame -> buffers.giveBack(frame.bytes()));
    }
    frames.clear();
  }
}
