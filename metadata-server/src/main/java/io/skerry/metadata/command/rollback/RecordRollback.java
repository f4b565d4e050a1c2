package io.skerry.metadata.command.rollback;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.rollback.RecentRevocations;
import io.skerry.metadata.model.rollback.RevocationEntry;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Records the proof of a rollback, which pauses garbage collection. Presenting the same proof
/// again changes nothing, even after an acknowledgement.
///
/// @param evidence one sentence that names the witness
/// @param provedMillis when the lost state existed
/// @param witnessed the revocations that the lost state contained
/// @param issued the IDs to skip, because the lost state may have issued them. These are the ones
///   that people see, which the ID clock would make too long.
public record RecordRollback(
    long nowMillis,
    String evidence,
    long provedMillis,
    RecentRevocations witnessed,
    List<Counter> issued)
    implements Command {
  static final int MAX_EVIDENCE = 8;

  static final String OVERFLOW =
      "review all users, roles and credentials: more revocations were lost than a witness keeps";

  @Override
  public Outcome execute(Overlay state) {
    if (isNew(state)) {
      state.put(next(state));
      skipped(state).forEach(state::put);
    }
    return Outcome.done();
  }

  /// Returns whether the command would change anything.
  public boolean isNew(StateReader state) {
    return !next(state).equals(state.rollback()) || skipped(state).findAny().isPresent();
  }

  private Stream<Counter> skipped(StateReader state) {
    return issued.stream().filter(it -> it.value() > state.counter(it.kind(), it.scope()));
  }

  private Rollback next(StateReader state) {
    Rollback row = state.rollback();
    List<String> all = new ArrayList<>(row.evidence());
    if (provedMillis > row.acknowledgedMillis()
        && all.size() < MAX_EVIDENCE
        && !all.contains(evidence)) {
      all.add(evidence);
    }
    boolean first = row.evidence().isEmpty() && !all.isEmpty();
    return new Rollback(
        first ? nowMillis : row.detectedMillis(),
        row.acknowledgedMillis(),
        all,
        toRepeat(state),
        row.settled());
  }

  /// Adds the witnessed revocations to the listed ones, and drops those that a later one replaces.
  private List<RevocationEntry> toRepeat(StateReader state) {
    Rollback row = state.rollback();
    List<RevocationEntry> known = new ArrayList<>(witnessed.entries());
    known.addAll(row.lost());
    // Numbers repeat after a rollback, so those of an earlier one must not count.
    row.settled().stream()
        .filter(
            it -> witnessed.entries().stream().anyMatch(seen -> seen.timeline() == it.timeline()))
        .forEach(known::add);
    return Stream.concat(row.lost().stream(), unmatched(state).stream())
        .distinct()
        .filter(it -> known.stream().noneMatch(later -> later.supersedes(it)))
        .filter(it -> !row.settled().contains(it))
        .limit(Rollback.MAX_LOST)
        .sorted(Comparator.comparingLong(RevocationEntry::number))
        .toList();
  }

  /// Returns the witnessed revocations that this history has neither made nor repeated.
  private List<RevocationEntry> unmatched(StateReader state) {
    List<RevocationEntry> own = state.recentRevocations().entries();
    List<RevocationEntry> lost = new ArrayList<>(witnessed.entries());
    lost.removeAll(own);
    if (lost.isEmpty()) {
      return lost;
    }
    long first = lost.getFirst().number();
    for (boolean administrative : List.of(true, false)) {
      List<RevocationEntry> kind = witnessed.ofKind(administrative);
      if (kind.size() == RecentRevocations.MAX_PER_KIND && lost.contains(kind.getFirst())) {
        lost.add(new RevocationEntry(kind.getFirst().timeline(), 0, true, OVERFLOW));
      }
    }
    own.stream()
        .filter(it -> it.number() >= first && !witnessed.entries().contains(it))
        .forEach(repeated -> lost.removeIf(it -> it.remedy().equals(repeated.remedy())));
    return lost;
  }
}
