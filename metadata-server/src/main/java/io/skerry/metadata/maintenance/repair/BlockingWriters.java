package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.state.StateReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Finds the writers whose uncommitted chunks depend on leaving placement group members (ADR 0017).
/// Scans all sessions once, on the first query for a group with such members. Not thread-safe.
public final class BlockingWriters {
  private static final int PAGE_SIZE = 4_096;

  private final RepairState repairState;
  private final Map<Integer, Set<String>> byGroup = new HashMap<>();
  private boolean loaded;

  public BlockingWriters(RepairState repairState) {
    this.repairState = repairState;
  }

  /// Returns the principals of the writers that depend on the group's leaving members.
  public Set<String> principalsIn(PlacementGroup group) {
    if (group.holders().equals(group.writers())) {
      return Set.of();
    }
    if (!loaded) {
      loaded = true;
      for (StateReader state : repairState.groups()) {
        state.scan(Session.all(), Integer.MAX_VALUE).stream()
            .filter(session -> !session.blockedGroups().isEmpty())
            .forEach(session -> addSession(state, session));
      }
    }
    return byGroup.getOrDefault(group.id(), Set.of());
  }

  /// Returns whether the leaving members are needed for a pending commit or a just-committed chunk.
  /// Reads never go to surplus members, so a full member must fetch the chunk first.
  public boolean needsLeavingMembers(PlacementGroup group) {
    return !principalsIn(group).isEmpty() || repairState.hasChunkMissingOnAllFull(group);
  }

  /// Accepts a session's claim only for placement groups in which it has an allocation.
  private void addSession(StateReader state, Session session) {
    Set<Integer> remaining = new TreeSet<>(session.blockedGroups());
    RowRange<Allocation> range = Allocation.of(session.id());
    while (true) {
      List<Allocation> page = state.scan(range, PAGE_SIZE);
      for (Allocation row : page) {
        if (remaining.remove(row.pg())) {
          byGroup.computeIfAbsent(row.pg(), pg -> new TreeSet<>()).add(session.owner());
        }
      }
      if (page.size() < PAGE_SIZE || remaining.isEmpty()) {
        return;
      }
      range = range.after(page.getLast().key());
    }
  }
}
