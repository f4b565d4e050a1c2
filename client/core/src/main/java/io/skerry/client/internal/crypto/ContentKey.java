package io.skerry.client.internal.crypto;

import com.google.protobuf.ByteString;
import io.skerry.proto.types.ChunkId;

/// A plaintext file key, from which chunk keys are derived. It is never persisted or printed.
public final class ContentKey {
  private final byte[] bytes;

  public ContentKey(ByteString bytes) {
    this.bytes = bytes.toByteArray();
  }

  public ChunkCipher cipher(ChunkId chunk) {
    return new ChunkCipher(bytes, chunk);
  }
}
