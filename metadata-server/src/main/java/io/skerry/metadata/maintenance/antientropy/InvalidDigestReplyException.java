package io.skerry.metadata.maintenance.antientropy;

/// Signals a digest response that a correct storage node could not have sent.
final class InvalidDigestReplyException extends Exception {
  private static final long serialVersionUID = 1L;

  InvalidDigestReplyException(String message) {
    super(message, null, false, false);
  }
}
