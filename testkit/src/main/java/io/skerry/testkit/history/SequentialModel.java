package io.skerry.testkit.history;

import java.util.Optional;

/// The sequential specification of an object, against which concurrent histories are checked.
///
/// @param <S> the state; must be immutable and implement `equals` and `hashCode`
/// @param <O> an operation
/// @param <R> the result of an operation
public interface SequentialModel<S, O, R> {
  S initial();

  /// Returns the state after an operation, or empty if the result is impossible in the given state.
  ///
  /// @param result empty if unknown, in which case the operation succeeds whenever the state allows
  Optional<S> step(S state, O operation, Optional<R> result);
}
