package io.skerry.proto.types;

/// The position of a chunk in an external store: an entry of a pack, in [PackFormat]. Immutable.
///
/// @param store ID of the external store
/// @param pack ID of the pack, which is issued like a chunk ID
/// @param offset start of the entry in the pack, in bytes
/// @param length size of the entry in bytes, including its header
public record PackRange(int store, ChunkId pack, int offset, int length) {
  /// Returns the offset of the first byte after the entry.
  public int end() {
    return offset + length;
  }
}
