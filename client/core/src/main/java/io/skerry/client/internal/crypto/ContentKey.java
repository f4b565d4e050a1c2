package io.skerry.client.internal.crypto;

import com.google.protobuf.ByteString;
import io.skerry.proto.types.ChunkId;

/// A file key in clear, in memory only: the chunks' keys are derived from it. Prints nothing of
/// itself.
public final class ContentKey {
  private final byte[] bytes;

  public ContentKey(ByteString bytes) {
    this.bytes = bytes.toByteArray();
  }

  public ChunkCipher cipher(ChunkId chunk) {
    return new ChunkCipher(bytes, chunk);
  }
}
