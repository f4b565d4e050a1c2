package io.skerry.testkit.history;

import java.util.Optional;

/// One operation in a history, with its result and timing.
///
/// @param result empty if the outcome is unknown, in which case the operation may take effect at
///   any time after its invocation, or never
/// @param invoked invocation time in nanoseconds, on a clock shared by all clients
/// @param completed response time on the same clock, or {@link #NEVER} if the outcome is unknown
public record Event<O, R>(
    int client, O operation, Optional<R> result, long invoked, long completed) {
  public static final long NEVER = Long.MAX_VALUE;

  public Event {
    if (completed < invoked) {
      throw new IllegalArgumentException(
          "completed at " + completed + ", before its invocation at " + invoked);
    }
    if (result.isEmpty() != (completed == NEVER)) {
      throw new IllegalArgumentException(
          "an event must have both a result and a completion time, or neither");
    }
  }

  /// Creates a completed operation.
  public static <O, R> Event<O, R> of(
      int client, O operation, R result, long invoked, long completed) {
    return new Event<>(client, operation, Optional.of(result), invoked, completed);
  }

  /// Creates an operation with an unknown outcome.
  public static <O, R> Event<O, R> unknown(int client, O operation, long invoked) {
    return new Event<>(client, operation, Optional.empty(), invoked, NEVER);
  }
}
