package io.skerry.storage.store;

/// The part of a segment file that a chunk occupies.
///
/// @param offset position of the chunk's first entry, in bytes
/// @param bytes size of its entries, including the separator that follows them
record Location(long segment, int offset, int bytes) {
  int end() {
    return offset + bytes;
  }
}
