package io.skerry.client.internal.crypto;

import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/// Wraps the native Zstandard library. Contexts use several hundred KiB of off-heap memory each and
/// are pooled.
public final class Zstandard {
  /// Higher levels cost far more CPU than they save in space (ADR 0015).
  private static final int LEVEL = 1;

  private static final int MAX_IDLE = 16;
  private static final BlockingQueue<ZstdCompressCtx> COMPRESSORS =
      new ArrayBlockingQueue<>(MAX_IDLE);
  private static final BlockingQueue<ZstdDecompressCtx> DECOMPRESSORS =
      new ArrayBlockingQueue<>(MAX_IDLE);

  private Zstandard() {}

  /// Loads the library on first use, because loading is slow.
  private static final class Library {
    static final boolean LOADED = tryLoad();

    private static boolean tryLoad() {
      try {
        new ZstdDecompressCtx().close();
        return true;
      } catch (LinkageError e) {
        return false; // reported when a compressed block is read
      }
    }
  }

  /// Returns whether the native library could be loaded.
  static boolean isAvailable() {
    return Library.LOADED;
  }

  /// Compresses bytes into one frame.
  ///
  /// @param target may be overwritten from `offset` to its end
  /// @return the frame length, or 0 if it does not fit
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

  /// Decompresses a frame, writing at most `count` bytes.
  ///
  /// @param length length of the frame, which starts at index 0
  /// @param count the expected decompressed length
  /// @return false if the frame is invalid or decompresses to another length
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
