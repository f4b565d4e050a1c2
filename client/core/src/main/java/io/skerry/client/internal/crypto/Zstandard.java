package io.skerry.client.internal.crypto;

import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/// Zstandard in native code. What a call works with lies outside the heap, some hundred KiB, and is
/// used again by the next one.
public final class Zstandard {
  /// Higher ones cost far more than they save: docs/adr/0055-compression.md.
  private static final int LEVEL = 1;

  private static final int MAX_IDLE = 16;
  private static final BlockingQueue<ZstdCompressCtx> COMPRESSORS =
      new ArrayBlockingQueue<>(MAX_IDLE);
  private static final BlockingQueue<ZstdDecompressCtx> DECOMPRESSORS =
      new ArrayBlockingQueue<>(MAX_IDLE);

  private Zstandard() {}

  /// Looked for when the first block needs it, as loading takes a moment.
  private static final class Library {
    static final boolean LOADED = loaded();

    private static boolean loaded() {
      try {
        new ZstdDecompressCtx().close();
        return true;
      } catch (LinkageError e) {
        return false; // whoever has to read what is compressed says so
      }
    }
  }

  /// Whether there is a library for this machine.
  static boolean available() {
    return Library.LOADED;
  }

  /// Writes a frame that holds the bytes.
  ///
  /// @param target may be written to from the offset to its end
  /// @return bytes of the frame; 0 when there is too little room for it
  public static int compress(byte[] plain, int from, int count, byte[] target, int offset) {
    ZstdCompressCtx idle = COMPRESSORS.poll();
    ZstdCompressCtx context = idle == null ? new ZstdCompressCtx().setLevel(LEVEL) : idle;
    try {
      return context.compressByteArray(target, offset, target.length - offset, plain, from, count);
    } catch (ZstdException e) {
      return 0;
    } finally {
      if (!COMPRESSORS.offer(context)) {
        context.close();
      }
    }
  }

  /// Writes what a frame holds, and never more than was asked for.
  ///
  /// @param length bytes of the frame, from the beginning of the array on
  /// @param count bytes that it must hold
  /// @return false when it is no such frame
  static boolean decompress(byte[] frame, int length, byte[] target, int offset, int count) {
    ZstdDecompressCtx idle = DECOMPRESSORS.poll();
    ZstdDecompressCtx context = idle == null ? new ZstdDecompressCtx() : idle;
    try {
      return context.decompressByteArray(target, offset, count, frame, 0, length) == count;
    } catch (ZstdException e) {
      return false;
    } finally {
      if (!DECOMPRESSORS.offer(context)) {
        context.close();
      }
    }
  }
}
