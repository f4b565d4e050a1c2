package io.skerry.s3.auth;

import io.skerry.s3.wire.S3Exception;

/// Verifies the signatures in an `aws-chunked` body. Each covers the previous one, and the first
/// covers the signature of the request. Not thread-safe.
public final class ChunkSignatures {
  private static final String EMPTY_HASH = Hashes.sha256("");

  private final byte[] signingKey;
  private final String context;
  private String previous;

  /// @param request a verified Version 4 signature
  public ChunkSignatures(Signature request, byte[] signingKey) {
    this.signingKey = signingKey;
    context = '\n' + request.timestamp() + '\n' + request.proof().scope() + '\n';
    previous = request.proof().signature();
  }

  /// Verifies the next chunk, given the SHA-256 digest of its data.
  public void verifyChunk(byte[] digest, String signature) throws S3Exception {
    verify("-PAYLOAD", EMPTY_HASH + '\n' + Hashes.hex(digest), signature);
  }

  /// Verifies the trailer that follows the last chunk.
  public void verifyTrailer(String name, String value, String signature) throws S3Exception {
    verify("-TRAILER", Hashes.sha256(name + ':' + value + '\n'), signature);
  }

  private void verify(String kind, String hashes, String signature) throws S3Exception {
    String text = SignatureV4.ALGORITHM + kind + context + previous + '\n' + hashes;
    if (!Hashes.isSignature(signature, signingKey, text)) {
      throw Signature.mismatch();
    }
    previous = signature;
  }
}
