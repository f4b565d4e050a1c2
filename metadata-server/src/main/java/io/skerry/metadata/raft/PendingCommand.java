package io.skerry.metadata.raft;

import io.skerry.metadata.command.batch.Submission;
import io.skerry.proto.types.ErrorCode;
import java.util.concurrent.atomic.AtomicBoolean;

/// A submitted command and its callback, which is invoked at most once.
///
/// @param queuedNanos the arrival time, from `System.nanoTime`
record PendingCommand(
    Submission submission, CommandCallback response, AtomicBoolean told, long queuedNanos) {
  PendingCommand(Submission submission, CommandCallback response) {
    this(submission, response, new AtomicBoolean(), System.nanoTime());
  }

  void refuse(ErrorCode code, String message) {
    if (told.compareAndSet(false, true)) {
      response.refused(new RefusedException(code, message));
    }
  }

  void committed(Committed committed, View view) {
    if (told.compareAndSet(false, true)) {
      response.committed(committed, view);
    }
  }
}
