package io.skerry.metadata.raft.log;

/// How large the files of a log are.
///
/// @param fileBytes that a file has when it is used up
/// @param stepBytes that it grows by, with zeros
record SegmentSize(int fileBytes, int stepBytes) {
  static final SegmentSize USUAL = new SegmentSize(8 << 20, 1 << 20);
}
