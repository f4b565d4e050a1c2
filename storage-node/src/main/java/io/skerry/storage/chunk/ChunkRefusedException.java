package io.skerry.storage.chunk;

import io.skerry.proto.types.ErrorCode;

/// Thrown when a chunk operation is rejected or fails. The message is a single human-readable line.
public final class ChunkRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;

  public ChunkRefusedException(ErrorCode code, String message) {
    super(message);
    this.code = code;
  }

  public ChunkRefusedException(ErrorCode code, String message, Throwable cause) {
    super(message, cause);
    this.code = code;
  }

  public ErrorCode code() {
    return code;
  }

  /// Rethrows this exception unless it reports corrupt data.
  public void rethrowUnlessCorruption() {
    if (code != ErrorCode.CHECKSUM_MISMATCH) {
      throw this;
    }
  }
}
