package io.skerry.metadata.maintenance.antientropy;

/// A node has answered what no honest node answers.
final class InvalidDigestReplyException extends Exception {
  private static final long serialVersionUID = 1L;

  /// @param what it said
  InvalidDigestReplyException(String what) {
    super(what, null, false, false);
  }
}
