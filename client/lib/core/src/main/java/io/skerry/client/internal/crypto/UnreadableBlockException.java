package io.skerry.client.internal.crypto;

import io.skerry.proto.types.ErrorCode;

/// Thrown if a block is authentic but cannot be decompressed. Reading another replica would not
/// help.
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
