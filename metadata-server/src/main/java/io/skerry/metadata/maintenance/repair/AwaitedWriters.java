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

/// Finds the writers whose uncommitted chunks depend on leaving placement group members (ADR 0104).
/// Scans all sessions once, on the first query for a group with such members. Not thread-safe.
public final class AwaitedWriters {
  private static final int PAGE = 4_096;

  private final RepairState facts;
  private final Map<Integer, Set<String>> byGroup = new HashMap<>();
  private boolean read;

  public AwaitedWriters(RepairState facts) {
    this.facts = facts;
  }

  /// Returns the principals of the writers that depend on the group's leaving members.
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

  /// Returns whether the leaving members are needed for a pending commit or a just-committed chunk.
  /// Reads never go to surplus members, so a full member must fetch the chunk first.
  public boolean need(PlacementGroup group) {
    return !in(group).isEmpty() || facts.owedByAllFull(group);
  }

  /// Accepts a session's claim only for placement groups in which it has an allocation.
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
