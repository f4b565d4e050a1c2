package io.skerry.metadata.raft.log;

/// An encoded entry as stored in the log.
final class LoggedEntry {
  static final int HEADER_BYTES = Integer.BYTES;

  private final byte[] bytes;
  private final boolean configuration;

  /// @param configuration whether this is a Raft configuration entry; these are collected when the
  ///   log is opened
  LoggedEntry(byte[] bytes, boolean configuration) {
    this.bytes = bytes;
    this.configuration = configuration;
  }

  byte[] bytes() {
    return bytes;
  }

  /// Returns the on-disk prefix: the length, with the configuration flag in the lowest bit.
  int header() {
    return (bytes.length << 1) | (configuration ? 1 : 0);
  }

  static int length(int header) {
    return header >>> 1;
  }

  static boolean isConfiguration(int header) {
    return (header & 1) != 0;
  }
}
