package io.skerry.sync.namespace;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;

/// The writer of a file has stored data that nobody can decrypt, so no retry can copy it.
final class InvalidContentException extends IOException {
  private static final long serialVersionUID = 1L;

  private InvalidContentException(SkerryException cause) {
    super(cause.reason(), cause);
  }

  /// Translates the failure of a read at the source.
  static IOException ofRead(SkerryException failure) {
    return failure.errorCode() == ErrorCode.CHECKSUM_MISMATCH
        ? new InvalidContentException(failure)
        : failure;
  }
}
