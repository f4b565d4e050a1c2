package io.skerry.client.internal.storage;

import io.skerry.client.internal.crypto.BlockCompressor;
import io.skerry.client.internal.crypto.ChunkCipher;
import io.skerry.proto.types.SealedLayout;
import io.skerry.transport.marshal.ArrayPool;
import io.skerry.transport.marshal.BlockRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// The blocks of one chunk, compressed where that pays, sealed, and kept as frames until the chunk
/// is safe. What was written can be had from them again, so the plaintext is not kept.
public final class SealedChunk {
  private final int blockBytes;
  private final ArrayPool buffers;
  private final BlockCompressor compressor;
  private final List<BlockRun> frames = new ArrayList<>();
  private ChunkCipher cipher;
  private CRC32C whole = new CRC32C();
  private int blocks;
  private int length;
  private long sealedBytes;

  public SealedChunk(
      ChunkCipher cipher, int blockBytes, ArrayPool buffers, BlockCompressor compressor) {
    this.cipher = cipher;
    this.blockBytes = blockBytes;
    this.buffers = buffers;
    this.compressor = compressor;
  }

  /// Seals what follows: whole blocks, but for the last block of the chunk.
  public BlockRun add(byte[] plain, int offset, int count) {
    int run = (count + blockBytes - 1) / blockBytes;
    byte[] sealed = buffers.take(count + run * SealedLayout.TAG_BYTES);
    int[] lengths = new int[run];
    int at = 0;
    for (int i = 0; i < run; i++) {
      int from = offset + i * blockBytes;
      int bytes = Math.min(blockBytes, count - i * blockBytes);
      int smaller = compressor.compress(plain, from, bytes, sealed, at);
      if (smaller > 0) {
        cipher.sealCompressed(blocks + i, ByteBuffer.wrap(sealed, at, smaller), sealed, at);
      } else {
        cipher.seal(blocks + i, ByteBuffer.wrap(plain, from, bytes), sealed, at);
      }
      lengths[i] = (smaller > 0 ? smaller : bytes) + SealedLayout.TAG_BYTES;
      at += lengths[i];
    }
    boolean compressed = at < count + run * SealedLayout.TAG_BYTES;
    BlockRun frame = frame(blocks, sealed, lengths, compressed);
    blocks += run;
    length += count;
    kept(frame);
    return frame;
  }

  private static BlockRun frame(int firstBlock, byte[] sealed, int[] lengths, boolean compressed) {
    int[] checksums = new int[lengths.length];
    int at = 0;
    for (int i = 0; i < lengths.length; i++) {
      checksums[i] = checksum(sealed, at, lengths[i]);
      at += lengths[i];
    }
    BlockRun frame = new BlockRun(firstBlock, checksums, sealed, 0, at);
    return compressed ? frame.withLengths(lengths) : frame;
  }

  private static int checksum(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  private void kept(BlockRun frame) {
    whole.update(frame.bytes(), frame.offset(), frame.length());
    sealedBytes += frame.length();
    frames.add(frame);
  }

  /// Opens everything and seals it as another chunk, into other arrays: a connection may still hold
  /// the old ones. What was compressed stays so.
  public void sealAgain(ChunkCipher other) {
    List<BlockRun> old = List.copyOf(frames);
    frames.clear();
    whole = new CRC32C();
    sealedBytes = 0;
    byte[] content = new byte[Math.min(blockBytes, length)];
    old.forEach(frame -> kept(sealedAgain(frame, other, content)));
    cipher = other;
  }

  private BlockRun sealedAgain(BlockRun frame, ChunkCipher other, byte[] content) {
    byte[] sealed = buffers.take(frame.bytes().length);
    int[] lengths = new int[frame.blocks()];
    int at = 0;
    for (int i = 0; i < lengths.length; i++) {
      int block = frame.firstBlock() + i;
      int full = SealedLayout.plainBytes(length, blockBytes, block) + SealedLayout.TAG_BYTES;
      lengths[i] = frame.measured() ? frame.length(i) : full;
      ByteBuffer before = ByteBuffer.wrap(frame.bytes(), frame.offset() + at, lengths[i]);
      ByteBuffer plain = ByteBuffer.wrap(content, 0, lengths[i] - SealedLayout.TAG_BYTES);
      boolean opened;
      if (lengths[i] < full) {
        opened = cipher.openCompressed(block, before, content);
        other.sealCompressed(block, plain, sealed, at);
      } else {
        opened = cipher.open(block, before, content, 0);
        other.seal(block, plain, sealed, at);
      }
      if (!opened) {
        throw new IllegalStateException("a block that was kept in memory has changed");
      }
      at += lengths[i];
    }
    return frame(frame.firstBlock(), sealed, lengths, frame.measured());
  }

  public List<BlockRun> frames() {
    return frames;
  }

  /// Bytes of plaintext.
  public int length() {
    return length;
  }

  /// CRC-32C of all sealed blocks in order.
  public int checksum() {
    return (int) whole.getValue();
  }

  public ChunkUpload.Sum sum() {
    return new ChunkUpload.Sum(length, checksum(), sealedBytes);
  }

  /// Gives up what is kept.
  ///
  /// @param nobodyHolds whether no connection can hold an array any more
  public void release(boolean nobodyHolds) {
    if (nobodyHolds) {
      frames.forEach(frame -> buffers.giveBack(frame.bytes()));
    }
    frames.clear();
  }
}
