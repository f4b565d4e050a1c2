package io.skerry.metadata.raft.log;

/// The sizing of log segments.
///
/// @param fileBytes size of a full segment
/// @param stepBytes number of bytes preallocated at a time
record SegmentSize(int fileBytes, int stepBytes) {
  static final SegmentSize DEFAULT = new SegmentSize(8 << 20, 1 << 20);
}
