package io.skerry.client.internal.cache;

import com.google.protobuf.Message;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.FileRef;
import io.skerry.transport.security.Impersonation;
import java.util.Optional;

/// Whose rights a question is judged by. What was answered to one is never given to another (P5,
/// ADR 0124).
///
/// @param impersonation empty: the user whose identity connects
public record Principal(Optional<Impersonation> impersonation) {
  static final Principal OWN = new Principal(Optional.empty());

  /// What an answer is kept under.
  record AnswerKey(Principal principal, Message question) {
    int topic() {
      return CacheKeys.topic(question) + principal.number();
    }
  }

  AnswerKey key(Message question) {
    return new AnswerKey(this, question);
  }

  /// Of his usual questions about a file. Each user has his own, since a topic holds few answers.
  int topic(RemotePath path) {
    return CacheKeys.topic(path) + number();
  }

  /// Under what he knows the names beside a file.
  Optional<AnswerKey> siblings(FileRef file) {
    return CacheKeys.siblings(file).map(this::key);
  }

  private int number() {
    return impersonation.isPresent() ? impersonation.get().uid() : 0;
  }
}
