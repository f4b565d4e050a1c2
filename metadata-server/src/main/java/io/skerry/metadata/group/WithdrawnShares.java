package io.skerry.metadata.group;

import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.model.withdrawal.Withdrawal;
import io.skerry.metadata.state.StateReader;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The IDs of the shares in the withdrawal log. The set only grows, so all snapshots of a replica
/// use one, and each reads only the entries that are new. Thread-safe.
final class WithdrawnShares {
  private static final int PAGE_SIZE = 10_000;

  private final Set<Long> ids = ConcurrentHashMap.newKeySet();
  private long sequence;

  /// Adds the entries that a state of the root group has beyond those read before.
  synchronized WithdrawnShares catchUp(StateReader root) {
    List<Withdrawal> page;
    do {
      page = root.scan(Withdrawal.after(sequence), PAGE_SIZE);
      for (Withdrawal entry : page) {
        if (entry.fact() instanceof AccessFact.ShareEnded(long id)) {
          ids.add(id);
        }
        sequence = entry.position().sequence();
      }
    } while (page.size() == PAGE_SIZE);
    return this;
  }

  boolean contains(long id) {
    return ids.contains(id);
  }
}
