package io.skerry.client.internal.crypto;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Triggers early JIT compilation of AES-GCM. The JVM uses its AES intrinsics only in fully
/// optimized code, which takes thousands of calls, or more if the compiler is busy. Until then, up
/// to hundreds of megabytes are processed at a twentieth of the speed, and an unusual block size
/// can deoptimize the code again. Whenever blocks are slow, this class makes thousands of calls
/// with tiny messages, which takes about 50 ms.
final class CipherWarmup {
  /// Consecutive slow bytes that trigger a warmup. They take about as long as the warmup, so small
  /// transfers never pay for it.
  static final int SLOW_BYTES = 2 << 20;

  /// Limit per process, because warmup cannot help on a CPU or JVM without intrinsics.
  static final int MAX_ROUNDS = 20;

  /// Setup cost dominates the time for smaller blocks.
  private static final int MIN_SAMPLE_BYTES = 2 << 10;

  /// Allowance for per-block overhead while the calling code is not yet compiled.
  private static final long SETUP_NANOS = 20_000;

  /// Intrinsics take under 1 ns per byte, the fallback more than 10.
  private static final int SLOW_NANOS_PER_BYTE = 6;

  private static final int CALLS = 6_000;

  /// Covers the JDK's separate code paths for a partial last block and for multiples of 512 bytes.
  private static final int[] MESSAGE_BYTES = {64, 37, 64, 512, 64, 37, 64, 549};

  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;

  private final int mode;
  private final AtomicInteger slowBytes = new AtomicInteger();
  private final AtomicInteger rounds = new AtomicInteger();

  /// @param mode `Cipher.ENCRYPT_MODE` or `Cipher.DECRYPT_MODE`
  CipherWarmup(int mode) {
    this.mode = mode;
  }

  /// Records the time taken by a block, and warms up if needed.
  ///
  /// @return whether a warmup ran
  boolean recordBlock(int bytes, long nanos) {
    if (bytes < MIN_SAMPLE_BYTES || rounds.get() >= MAX_ROUNDS) {
      return false;
    }
    if (nanos < SETUP_NANOS + (long) SLOW_NANOS_PER_BYTE * bytes) {
      slowBytes.set(0); // isolated slow blocks are scheduling noise
      return false;
    }
    int slow = slowBytes.addAndGet(bytes);
    if (slow < SLOW_BYTES || !slowBytes.compareAndSet(slow, 0)) {
      return false;
    }
    rounds.incrementAndGet();
    try {
      run(Cipher.getInstance("AES/GCM/NoPadding"));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM failed during warmup", e);
    }
    return true;
  }

  private void run(Cipher cipher) throws GeneralSecurityException {
    SecretKeySpec key = new SecretKeySpec(new byte[32], "AES"); // dummy key
    byte[][] encrypted = new byte[MESSAGE_BYTES.length][];
    for (int kind = 0; kind < encrypted.length; kind++) {
      cipher.init(Cipher.ENCRYPT_MODE, key, nonce(kind));
      encrypted[kind] = cipher.doFinal(new byte[MESSAGE_BYTES[kind]]);
    }
    byte[] target = new byte[1 << 10];
    for (int i = 0; i < CALLS; i++) {
      int kind = i % encrypted.length;
      int length = MESSAGE_BYTES[kind] + (mode == Cipher.ENCRYPT_MODE ? 0 : TAG_BYTES);
      cipher.init(mode, key, nonce(kind));
      int unused = cipher.doFinal(encrypted[kind], 0, length, target, 0);
    }
  }

  /// The JDK rejects consecutive encryptions with the same nonce.
  private static GCMParameterSpec nonce(int number) {
    byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putInt(number).array();
    return new GCMParameterSpec(TAG_BYTES * 8, nonce);
  }
}
