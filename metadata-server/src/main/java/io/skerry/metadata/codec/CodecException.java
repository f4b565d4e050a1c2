package io.skerry.metadata.codec;

/// Thrown when stored bytes cannot be decoded because of an unsupported format, an unknown table or
/// corruption.
public final class CodecException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CodecException(String message) {
    super(message);
  }

  public CodecException(String message, Throwable cause) {
    super(message, cause);
  }
}
