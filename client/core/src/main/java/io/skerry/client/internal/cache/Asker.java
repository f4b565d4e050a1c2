package io.skerry.client.internal.cache;

import com.google.protobuf.Message;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.FileRef;
import io.skerry.transport.security.Behalf;
import java.util.Optional;

/// Whose rights a question is judged by. What was answered to one is never given to another (P5,
/// ADR 0124).
///
/// @param behalf empty: the user whose identity connects
public record Asker(Optional<Behalf> behalf) {
  static final Asker OWN = new Asker(Optional.empty());

  /// What an answer is kept under.
  record AnswerKey(Asker asker, Message question) {
    int topic() {
      return Questions.topic(question) + asker.number();
    }
  }

  AnswerKey key(Message question) {
    return new AnswerKey(this, question);
  }

  /// Of his usual questions about a file. Each user has his own, since a topic holds few answers.
  int topic(RemotePath path) {
    return Questions.topic(path) + number();
  }

  /// Under what he knows the names beside a file.
  Optional<AnswerKey> siblings(FileRef file) {
    return Questions.siblings(file).map(this::key);
  }

  private int number() {
    return behalf.isPresent() ? behalf.get().uid() : 0;
  }
}
