package io.skerry.metadata.backup;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.withdrawal.RecordReplay;
import io.skerry.metadata.command.withdrawal.ReplayWithdrawals;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.metadata.model.withdrawal.WithdrawalSegment;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.security.MasterKey;
import io.skerry.metadata.state.StateReader;
import io.skerry.store.ObjectStore;
import io.skerry.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/// Exchanges withdrawals between the root group and one external store. Methods block. Not
/// thread-safe.
final class WithdrawalCopy {
  /// A segment of this length is never written again.
  static final int FULL_SEGMENT = 5_000;

  /// Beyond this number, the shorter segments are combined.
  static final int MAX_SHORT_SEGMENTS = 64;

  private final StoredWithdrawals stored;
  private final String name;

  /// The segments that this log continues, in order.
  private final List<StoredWithdrawals.Span> own = new ArrayList<>();

  /// The root group, as far as a copy needs it.
  interface Root {
    <T> T read(Function<StateReader, T> query);

    void submit(Command command) throws InterruptedException, ExecutionException, TimeoutException;
  }

  WithdrawalCopy(ObjectStore store, String name) {
    this.stored = new StoredWithdrawals(store);
    this.name = name;
  }

  /// Returns whether the root group has all that the store has.
  boolean isIncludedIn(Root root) throws StoreException {
    List<StoredWithdrawals.Span> spans = stored.list();
    return root.read(
        state -> spans.stream().allMatch(it -> WithdrawalLog.includes(state, it.to())));
  }

  /// Replays the entries that only the store has.
  void replay(Root root, KeyStore masterKeys, long nowMillis)
      throws StoreException, InterruptedException, ExecutionException, TimeoutException {
    List<StoredWithdrawals.Span> spans = stored.list();
    List<StoredWithdrawals.Span> unknown =
        root.read(
            state -> spans.stream().filter(it -> !WithdrawalLog.includes(state, it.to())).toList());
    List<WithdrawalSegment> segments = new ArrayList<>();
    for (StoredWithdrawals.Span span : unknown) {
      stored.read(span, masterKeys).ifPresent(segments::add);
    }
    for (Command command : ReplayWithdrawals.of(segments, nowMillis)) {
      root.submit(command);
    }
    if (!unknown.isEmpty() || root.read(state -> state.rollback().needsReview())) {
      List<WithdrawalPosition> ends = spans.stream().map(StoredWithdrawals.Span::to).toList();
      root.submit(new RecordReplay("store " + name, segments, ends, /* current= */ true));
    }
    own.clear();
    own.addAll(
        root.read(state ->
            spans.stream().filter(it -> WithdrawalLog.hasPassed(state, it.to())).toList()));
  }

  /// Returns whether the store has the log up to a position. Valid after [#replay].
  boolean endsAt(WithdrawalPosition head) {
    return !own.isEmpty() && own.getLast().to().equals(head);
  }

  /// Writes the entries that only the root group has. Must follow [#replay].
  void append(Root root, MasterKey masterKey) throws StoreException {
    own.addAll(
        write(root, own.isEmpty() ? WithdrawalPosition.START : own.getLast().to(), masterKey));
    int full = own.size();
    while (full > 0 && own.get(full - 1).length() < FULL_SEGMENT) {
      full--;
    }
    List<StoredWithdrawals.Span> old = List.copyOf(own.subList(full, own.size()));
    if (old.size() > MAX_SHORT_SEGMENTS) {
      WithdrawalPosition from = full == 0 ? WithdrawalPosition.START : own.get(full - 1).to();
      List<StoredWithdrawals.Span> combined = write(root, from, masterKey);
      own.removeAll(old);
      own.addAll(combined);
      for (StoredWithdrawals.Span span : old) {
        if (!combined.contains(span)) {
          stored.delete(span);
        }
      }
    }
  }

  private List<StoredWithdrawals.Span> write(Root root, WithdrawalPosition from, MasterKey key)
      throws StoreException {
    List<StoredWithdrawals.Span> written = new ArrayList<>();
    WithdrawalSegment segment;
    do {
      WithdrawalPosition start = written.isEmpty() ? from : written.getLast().to();
      segment = root.read(state -> WithdrawalLog.read(state, start, FULL_SEGMENT));
      if (written.isEmpty() || !segment.to().equals(start)) {
        written.add(stored.write(segment, key));
      }
    } while (segment.entries().size() == FULL_SEGMENT);
    return written;
  }
}
