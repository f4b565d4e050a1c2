package io.skerry.metadata.model.keys;

import java.util.Arrays;

/// A key in its stored form, wrapped by a versioned key.
///
/// @param version version of the wrapping key
/// @param bytes empty if the key was destroyed, which makes the data it protected unreadable
@SuppressWarnings("ArrayRecordComponent") // never mutated; compared by content
public record WrappedKey(int version, byte[] bytes) {

  public boolean isDestroyed() {
    return bytes.length == 0;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof WrappedKey k && version == k.version && Arrays.equals(bytes, k.bytes);
  }

  @Override
  public int hashCode() {
    return 31 * version + Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return "WrappedKey[version " + version + (isDestroyed() ? ", destroyed]" : "]");
  }
}
