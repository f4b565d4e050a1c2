package io.skerry.metadata.rpc.rollback;

import io.skerry.metadata.codec.WithdrawalRows;
import io.skerry.metadata.model.withdrawal.Withdrawal;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.metadata.model.withdrawal.WithdrawalSegment;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.stored.WithdrawalSegmentInfo;
import java.util.List;
import java.util.Optional;

/// The end of the withdrawal log, as much as fits into a progress token. Thread-safe.
final class WithdrawalTail {
  /// Few entries are smaller.
  private static final int ENTRY_BYTES = 40;

  private final int maxBytes;
  private volatile Optional<WithdrawalSegmentInfo> cached = Optional.empty();

  WithdrawalTail(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /// Reads the entries only if the log has changed.
  WithdrawalSegmentInfo of(StateReader root) {
    WithdrawalPosition head = WithdrawalLog.head(root);
    WithdrawalSegmentInfo tail =
        cached
            .filter(it -> WithdrawalRows.position(it.getTo()).equals(head))
            .orElseGet(() -> WithdrawalRows.message(read(root, head)));
    cached = Optional.of(tail);
    return tail;
  }

  private WithdrawalSegment read(StateReader root, WithdrawalPosition head) {
    long skipped = Math.max(0, head.sequence() - maxBytes / ENTRY_BYTES);
    List<Withdrawal> entries = root.scanAll(Withdrawal.after(skipped));
    // Only an entry names a position, so the oldest one that was read serves as the start.
    int least = skipped == 0 || entries.isEmpty() ? 0 : 1;
    int first = entries.size();
    for (int bytes = 0; first > least; first--) {
      bytes += WithdrawalRows.message(entries.get(first - 1)).getSerializedSize();
      if (bytes > maxBytes) {
        break;
      }
    }
    WithdrawalPosition from =
        first == 0 ? WithdrawalPosition.START : entries.get(first - 1).position();
    return new WithdrawalSegment(from, head, entries.subList(first, entries.size()));
  }
}
