package io.skerry.client.internal.cache;

import io.skerry.client.spi.AnswerKeeper;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/// Takes back what is kept of one namespace when the service asks for it: in this client's memory,
/// and with whoever gives its answers again.
final class Recalls {
  private final String scope;
  private final AnswerCache cache;
  private final Supplier<Optional<AnswerKeeper>> keeper;
  private final Executor outside;

  /// @param outside runs what may take a moment; what it refuses is never answered, so that the
  ///   lease runs out
  Recalls(
      String scope, AnswerCache cache, Supplier<Optional<AnswerKeeper>> keeper, Executor outside) {
    this.scope = scope;
    this.cache = cache;
    this.keeper = keeper;
    this.outside = outside;
  }

  AnswerCache cache() {
    return cache;
  }

  /// @param forgotten is run when nobody has it any more
  void recall(List<Long> inodes, Runnable forgotten) {
    cache.recall(inodes);
    Optional<AnswerKeeper> other = keeper.get();
    if (other.isEmpty()) {
      forgotten.run();
      return;
    }
    try {
      outside.execute(
          () -> {
            other.get().forget(scope, inodes);
            forgotten.run();
          });
    } catch (RejectedExecutionException e) {
      // The client is being closed, or far too much is asked back at once.
    }
  }
}
