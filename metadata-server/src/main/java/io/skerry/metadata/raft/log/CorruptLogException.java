package io.skerry.metadata.raft.log;

import java.io.IOException;

/// Thrown when log entries that this server has acknowledged are unreadable. The log is left
/// unmodified.
final class CorruptLogException extends IOException {
  private static final long serialVersionUID = 1L;

  CorruptLogException(String message) {
    super(message);
  }
}
