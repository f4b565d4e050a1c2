package io.skerry.metadata.model;

import java.util.Arrays;

/// A key as it is stored: wrapped by another one, of which there may be several versions.
///
/// @param version of the key that wraps it
/// @param bytes empty: it was destroyed, and whatever it protected cannot be read any more
@SuppressWarnings("ArrayRecordComponent") // handed over, not changed; compared by content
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
