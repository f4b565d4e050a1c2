package io.skerry.client.internal.crypto;

import io.skerry.client.internal.time.Timers;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.CiphertextDigest.Algorithm;
import io.skerry.proto.types.NativeCrypto;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;

/// Computes a chunk's [CiphertextDigest], hashing its frames on background threads. The caller of
/// [#digest] hashes the frames that those have not reached. Not thread-safe.
public final class ParallelHasher {
  private static final int MAX_THREADS = 8;
  private static final int MAX_QUEUED_FRAMES = 256;
  private static final Executor THREADS = newPool();

  private final List<Frame> frames = new ArrayList<>();
  private final Algorithm algorithm;
  private int submitted;

  public ParallelHasher(Algorithm algorithm) {
    this.algorithm = algorithm;
  }

  public Algorithm algorithm() {
    return algorithm;
  }

  private static Executor newPool() {
    int threads = Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors());
    ThreadPoolExecutor pool = Timers.newPool("skerry-hasher", threads, MAX_QUEUED_FRAMES);
    pool.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    return pool;
  }

  /// Adds consecutive blocks. Neither array may change before [#digest] or [#clear] has returned.
  ///
  /// @param lengths the length of each block in bytes
  public void add(byte[] encrypted, int[] lengths) {
    frames.add(new Frame(encrypted, lengths));
    // A single frame may be inline data, which needs no digest. Hashing is several times more
    // expensive before the native provider is loaded.
    if (frames.size() > 1 && NativeCrypto.SHARED.isLoadFinished()) {
      while (submitted < frames.size()) {
        Timers.executeOrRunInline(THREADS, frames.get(submitted++)::hash);
      }
    }
  }

  /// Returns the digest of the blocks added so far. No block is hashed twice.
  ///
  /// @param blockBytes plaintext size of a full block
  public CiphertextDigest digest(int blockBytes) {
    for (int i = frames.size() - 1; i >= 0; i--) {
      frames.get(i).hash(); // the background threads start at the other end
    }
    CiphertextDigest.Hasher hasher = algorithm.hasher(blockBytes);
    frames.forEach(frame -> frame.addTo(hasher));
    return hasher.finish();
  }

  /// Discards all blocks.
  public void clear() {
    frames.forEach(Frame::release);
    frames.clear();
    submitted = 0;
  }

  private final class Frame {
    private byte[] encrypted;
    private final int[] lengths;
    private List<byte[]> hashes = List.of();

    Frame(byte[] encrypted, int[] lengths) {
      this.encrypted = encrypted;
      this.lengths = lengths;
    }

    synchronized void hash() {
      if (encrypted.length == 0) {
        return;
      }
      List<byte[]> computed = new ArrayList<>(lengths.length);
      int position = 0;
      for (int length : lengths) {
        computed.add(algorithm.hashBlock(encrypted, position, length));
        position += length;
      }
      hashes = computed;
      release();
    }

    synchronized void addTo(CiphertextDigest.Hasher hasher) {
      hashes.forEach(hasher::addBlockHash);
    }

    /// Keeps a queued task from retaining memory that the writer's budget no longer counts.
    synchronized void release() {
      encrypted = new byte[0];
    }
  }
}
