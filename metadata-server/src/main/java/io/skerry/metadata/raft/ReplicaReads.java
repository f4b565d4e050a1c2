package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Status;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The rows of one replica for those who ask, once it is known how new they are.
final class ReplicaReads {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaReads.class);

  private final GroupSettings settings;
  private final MetadataStore store;
  private final ReplicaEvents events;
  private final ReadBarrier barrier;
  private final BiFunction<ErrorCode, String, RefusedException> refusal;
  private volatile boolean closed;

  /// @param refusal makes the exception for who is not answered
  ReplicaReads(
      GroupSettings settings,
      MetadataStore store,
      ReplicaEvents events,
      ReadBarrier barrier,
      BiFunction<ErrorCode, String, RefusedException> refusal) {
    this.settings = settings;
    this.store = store;
    this.events = events;
    this.barrier = barrier;
    this.refusal = refusal;
  }

  /// The rows as they are here, possibly behind.
  View applied() {
    return new AppliedView(store.view());
  }

  /// With everything that was committed when this was called, on any replica.
  ///
  /// @param leading the term in which this replica leads and takes commands; 0 if it does not
  CompletableFuture<View> linearizable(long leading) {
    CompletableFuture<View> answer = new CompletableFuture<>();
    if (closed) {
      answer.completeExceptionally(refusal.apply(ErrorCode.RETRY, "this server is stopping"));
      return answer;
    }
    ReadBarrier.Standing standing = standing(leading);
    if (barrier.passed(standing)) {
      complete(answer, Status.OK());
      return answer;
    }
    barrier.pass(standing, status -> events.replies().execute(() -> complete(answer, status)));
    return answer
        .orTimeout(settings.readTimeoutMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(this::refused);
  }

  /// The same if it needs no waiting: this replica leads under a lease, and what is applied here is
  /// all that is committed.
  Optional<View> leased(long leading) {
    return !closed && barrier.passed(standing(leading)) ? Optional.of(applied()) : Optional.empty();
  }

  /// With everything that was committed so long ago, if this replica is sure to have it.
  Optional<View> recent(long leading, Duration age) {
    Optional<View> now = leased(leading);
    Duration patience = Duration.ofMillis(settings.readTimeoutMillis());
    return now.isEmpty() && !closed && barrier.passed(standing(leading), age, patience)
        ? Optional.of(applied())
        : now;
  }

  /// Whether this replica leads and nobody else can at this moment, so that it may delegate.
  boolean vouches(long leading) {
    return !closed && barrier.vouches(standing(leading));
  }

  ReadCounts counts() {
    return barrier.counts();
  }

  void close() {
    closed = true;
  }

  private ReadBarrier.Standing standing(long leading) {
    return new ReadBarrier.Standing(leading, events.others(), store.appliedIndex());
  }

  private View refused(Throwable failure) {
    throw failure instanceof RefusedException known
        ? known
        : refusal.apply(ErrorCode.RETRY, "the leader has not answered in time");
  }

  private void complete(CompletableFuture<View> answer, Status status) {
    if (!status.isOk()) {
      answer.completeExceptionally(
          refusal.apply(
              ErrorCode.RETRY, "no read barrier from the leader: " + status.getErrorMsg()));
      return;
    }
    View view;
    try {
      view = applied();
    } catch (RuntimeException e) {
      LOG.error("group {}: the state cannot be read", settings.group(), e);
      answer.completeExceptionally(refusal.apply(ErrorCode.INTERNAL, "the state cannot be read"));
      return;
    }
    if (!answer.complete(view)) {
      view.close(); // the caller did not wait
    }
  }
}
