package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.state.StateReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Who has stored chunks that cannot be committed without members that leave (ADR 0104). Reads all
/// sessions, once, when it is first asked about a group that has such members. For one thread.
public final class AwaitedWriters {
  private static final int PAGE = 4_096;

  private final RepairState facts;
  private final Map<Integer, Set<String>> byGroup = new HashMap<>();
  private boolean read;

  public AwaitedWriters(RepairState facts) {
    this.facts = facts;
  }

  /// Their principals.
  public Set<String> in(PlacementGroup group) {
    if (group.holders().equals(group.writers())) {
      return Set.of();
    }
    if (!read) {
      read = true;
      for (StateReader state : facts.groups()) {
        state.scan(Session.all(), Integer.MAX_VALUE).stream()
            .filter(session -> !session.awaitedIn().isEmpty())
            .forEach(session -> note(state, session));
      }
    }
    return byGroup.getOrDefault(group.id(), Set.of());
  }

  /// Whether the members that leave are needed for a commit, or for what one has just brought:
  /// readers are sent to no surplus member, so a full one must have fetched it first.
  public boolean need(PlacementGroup group) {
    return !in(group).isEmpty() || facts.owedByAllFull(group);
  }

  /// The word of a session counts only where it has a chunk to commit.
  private void note(StateReader state, Session session) {
    Set<Integer> left = new TreeSet<>(session.awaitedIn());
    RowRange<Allocation> range = Allocation.of(session.id());
    while (true) {
      List<Allocation> page = state.scan(range, PAGE);
      for (Allocation row : page) {
        if (left.remove(row.pg())) {
          byGroup.computeIfAbsent(row.pg(), pg -> new TreeSet<>()).add(session.opener());
        }
      }
      if (page.size() < PAGE || left.isEmpty()) {
        return;
      }
      range = range.after(page.getLast().key());
    }
  }
}
