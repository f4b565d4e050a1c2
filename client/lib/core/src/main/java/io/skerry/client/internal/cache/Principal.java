package io.skerry.client.internal.cache;

import com.google.protobuf.Message;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.FileRef;
import io.skerry.transport.auth.Impersonation;
import java.util.Optional;

/// The user whose permissions apply to a request. Cached responses are never shared between
/// principals (P5, ADR 0012).
///
/// @param impersonation empty for the client's own identity
public record Principal(Optional<Impersonation> impersonation) {
  static final Principal SELF = new Principal(Optional.empty());

  /// The key of a cached response.
  record CacheKey(Principal principal, Message request) {
    int bucket() {
      return CacheKeys.fileHash(request) + principal.uid();
    }
  }

  CacheKey key(Message request) {
    return new CacheKey(this, request);
  }

  /// Returns this principal's bucket for a file. Buckets are small, so users do not share them.
  int bucket(RemotePath path) {
    return CacheKeys.fileHash(path) + uid();
  }

  /// Returns this principal's key for the name set of a file's directory.
  Optional<CacheKey> siblingsKey(FileRef file) {
    return CacheKeys.siblingsKey(file).map(this::key);
  }

  private int uid() {
    return impersonation.isPresent() ? impersonation.get().uid() : 0;
  }
}
