package io.skerry.client.internal.crypto;

import io.skerry.proto.types.ErrorCode;

/// A block is what its writer sealed, and all the same has no content that can be given. No other
/// copy has another one.
public final class UnreadableBlockException extends Exception {
  private static final long serialVersionUID = 1;

  private final ErrorCode code;

  UnreadableBlockException(ErrorCode code, String message) {
    super(message);
    this.code = code;
  }

  public ErrorCode code() {
    return code;
  }
}
