package io.skerry.client.internal.crypto;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Lets Java find its fast code for AES-GCM early. That stands in for calls of methods that were
/// compiled to the end, and those are compiled after some thousand calls, more while the compiler
/// is busy: after thousands of small files, or hundreds of megabytes of large ones, at a twentieth
/// of the speed. They are thrown away again when a block of another kind comes. So whenever blocks
/// are slow the methods are called thousands of times with tiny messages, which takes some 50 ms.
final class CipherWarmup {
  /// Slow bytes that take as long by themselves; who moves no more loses nothing.
  static final int SLOW_BYTES = 2 << 20;

  /// In the life of a process: on a processor or a Java without fast code nothing helps.
  static final int MAX_ROUNDS = 20;

  /// The time of a smaller block is that of its preparation.
  private static final int MIN_JUDGED_BYTES = 2 << 10;

  /// What a block of any size may take beside its bytes while its callers are young.
  private static final long PREPARATION_NANOS = 20_000;

  /// Fast code takes less than one, slow code more than ten.
  private static final int SLOW_NANOS_PER_BYTE = 6;

  private static final int CALLS = 6_000;

  /// Java has ways of its own for a last part of 16 bytes and for multiples of 512.
  private static final int[] MESSAGE_BYTES = {64, 37, 64, 512, 64, 37, 64, 549};

  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;

  private final int mode;
  private final AtomicInteger slowBytes = new AtomicInteger();
  private final AtomicInteger rounds = new AtomicInteger();

  /// @param mode ENCRYPT_MODE or DECRYPT_MODE of Cipher
  CipherWarmup(int mode) {
    this.mode = mode;
  }

  /// To be called after each block.
  ///
  /// @return whether it has practised
  boolean took(int bytes, long nanos) {
    if (bytes < MIN_JUDGED_BYTES || rounds.get() >= MAX_ROUNDS) {
      return false;
    }
    if (nanos < PREPARATION_NANOS + (long) SLOW_NANOS_PER_BYTE * bytes) {
      slowBytes.set(0); // single ones are slow because their thread had to wait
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
      throw new IllegalStateException("this Java's AES-GCM does not open what it has sealed", e);
    }
    return true;
  }

  private void run(Cipher cipher) throws GeneralSecurityException {
    SecretKeySpec key = new SecretKeySpec(new byte[32], "AES"); // protects nothing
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

  /// Java refuses to seal twice in a row with the same one.
  private static GCMParameterSpec nonce(int number) {
    byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putInt(number).array();
    return new GCMParameterSpec(TAG_BYTES * 8, nonce);
  }
}
