package io.skerry.store;

import io.skerry.store.StoreException.Kind;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// Reads and hashes the content of objects.
final class ObjectBytes {
  /// The unit in which transfers report progress.
  static final int STEP_BYTES = 64 << 10;

  /// Larger than any object that Skerry writes.
  private static final int MAX_OBJECT_BYTES = 128 << 20;

  private ObjectBytes() {}

  /// Reads exactly `length` bytes.
  static byte[] read(InputStream in, int length, Runnable progress) throws IOException {
    byte[] data = new byte[length];
    for (int at = 0; at < length; at += STEP_BYTES) {
      int step = Math.min(STEP_BYTES, length - at);
      if (in.readNBytes(data, at, step) < step) {
        throw new EOFException("the data ended early");
      }
      progress.run();
    }
    return data;
  }

  /// Reads an object of unknown size.
  static byte[] readToEnd(InputStream in, Runnable progress) throws IOException {
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    for (byte[] step = in.readNBytes(STEP_BYTES);
        step.length > 0;
        step = in.readNBytes(STEP_BYTES)) {
      data.write(step);
      progress.run();
      if (data.size() > MAX_OBJECT_BYTES) {
        throw new IOException("the object is implausibly large");
      }
    }
    return data.toByteArray();
  }

  /// Checks a size that the store reported, before that much memory is allocated.
  static int checkedSize(StoreDescriptor store, String key, long size) throws StoreException {
    if (size < 0 || size > MAX_OBJECT_BYTES) {
      throw new StoreException(
          Kind.UNAVAILABLE, store, "object " + key + " has the implausible size " + size);
    }
    return (int) size;
  }

  static byte[] md5(byte[] data, int length) {
    MessageDigest digest = newMd5();
    digest.update(data, 0, length);
    return digest.digest();
  }

  static MessageDigest newMd5() {
    try {
      return MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
