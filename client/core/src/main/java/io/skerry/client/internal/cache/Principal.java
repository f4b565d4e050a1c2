package io.skerry.client.internal.cache;

import com.google.protobuf.Message;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.FileRef;
import io.skerry.transport.security.Impersonation;
import java.util.Optional;

/// The user whose permissions apply to a request. Cached responses are never shared between
/// principals (P5, ADR 0124).
///
/// @param impersonation empty for the client's own identity
public record Principal(Optional<Impersonation> impersonation) {
  static final Principal OWN = new Principal(Optional.empty());

  /// The key of a cached response.
  record AnswerKey(Principal principal, Message question) {
    int topic() {
      return CacheKeys.topic(question) + principal.number();
    }
  }

  AnswerKey key(Message question) {
    return new AnswerKey(this, question);
  }

  /// Returns this principal's bucket for a file. Buckets are small, so users do not share them.
  int topic(RemotePath path) {
    return CacheKeys.topic(path) + number();
  }

  /// Returns this principal's key for the name set of a file's directory.
  Optional<AnswerKey> siblings(FileRef file) {
    return CacheKeys.siblings(file).map(this::key);
  }

  private int number() {
    return impersonation.isPresent() ? impersonation.get().uid() : 0;
  }
}
