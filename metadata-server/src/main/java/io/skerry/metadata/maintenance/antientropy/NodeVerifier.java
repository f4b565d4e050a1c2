package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.RowKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/// Runs anti-entropy for one storage node: chooses the probes to send and evaluates the responses.
///
/// A response is evaluated only once the snapshot includes everything committed when it arrived, so
/// that concurrent changes are not mistaken for inconsistencies. Not thread-safe.
public final class NodeVerifier {
  /// Maximum number of placement groups probed per heartbeat.
  private static final int MAX_QUESTIONS = 64;

  /// Budget of excluded IDs across the probes of one heartbeat.
  private static final int MAX_EXCEPT = 8_192;

  /// Minimum interval between large probes.
  private static final long LARGE_PAUSE_NANOS = 1_000_000_000L;

  /// At most this much of a gap between heartbeats counts as uptime.
  private static final long MAX_SILENCE_NANOS = 30_000_000_000L;

  /// Maximum number of concurrent difference searches.
  private static final int MAX_SEARCHES = 4;

  /// Searches are suspended while the node has this many replicas to fetch.
  private static final int MAX_MISSING_REPLICAS = 1_024;

  /// Maximum number of responses awaiting evaluation.
  private static final int MAX_WAITING = 4 * (MAX_QUESTIONS + MAX_SEARCHES);

  private final int node;
  private final LongSupplier numbers;
  private final NavigableMap<Integer, ReplicaSyncState> pairs = new TreeMap<>();
  private final Map<Long, ReplicaSyncState> asked = new HashMap<>();
  private final List<Waiting> waiting = new ArrayList<>();
  private SortedSet<Integer> held = new TreeSet<>();
  private int next;
  private int nextLarge;
  private long largeWaitedNanos;
  private OptionalLong askedAtNanos = OptionalLong.empty();
  private long compared;
  private Optional<String> nonsense = Optional.empty();

  private record Waiting(DigestResult response, long index) {}

  /// @param probeIds supplies IDs that are unique even across leader changes
  public NodeVerifier(int node, LongSupplier numbers) {
    this.node = node;
    this.numbers = numbers;
  }

  /// Queues the responses from a heartbeat.
  ///
  /// @param reportedGroups the placement groups for which the node stores chunks
  /// @param index the current local applied index
  public void heard(List<Integer> holds, List<DigestResult> responses, long index) {
    held = new TreeSet<>(holds);
    for (DigestResult response : responses) {
      if (waiting.size() < MAX_WAITING && asked.containsKey(response.number())) {
        waiting.add(new Waiting(response, index));
      }
    }
  }

  /// Treats a malformed heartbeat as a mismatch for every outstanding probe.
  public void malformed(String what) {
    asked.values().forEach(ReplicaSyncState::nonsense);
    asked.clear();
    nonsense = Optional.of(what);
  }

  /// Evaluates the queued responses for which the snapshot is recent enough.
  ///
  /// @return the differences found; the caller must propose their repair
  public List<ChunkDifference> judge(DigestSnapshot now, long nowNanos) {
    List<ChunkDifference> findings = new ArrayList<>();
    waiting.removeIf(
        one -> {
          boolean ready = one.index() <= now.index();
          if (ready) {
            judge(now, one.response(), nowNanos).ifPresent(findings::add);
          }
          return ready;
        });
    return findings;
  }

  private Optional<ChunkDifference> judge(
      DigestSnapshot now, DigestResult response, long nowNanos) {
    ReplicaSyncState pair = asked.remove(response.number());
    if (pair == null) {
      return Optional.empty();
    }
    compared++;
    try {
      boolean possible =
          response.digest().count() >= 0 && response.chunks().size() <= DigestResult.MAX_LISTED;
      if (!possible) {
        throw new InvalidDigestReplyException("chunk count is out of range");
      }
      return pair.take(now, response, nowNanos)
          .filter(found -> !found.lacking().isEmpty() || !found.unknown().isEmpty());
    } catch (InvalidDigestReplyException e) {
      pair.nonsense();
      nonsense = Optional.of(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  /// Returns the probes for the next heartbeat response. Skips placement groups with a response
  /// awaiting evaluation.
  public List<DigestProbe> ask(DigestSnapshot now, long nowNanos) {
    List<Long> open = waiting.stream().map(one -> one.response().number()).toList();
    asked.keySet().retainAll(open);
    List<ReplicaSyncState> busy = new ArrayList<>(asked.values());
    TreeSet<Integer> wanted = new TreeSet<>(now.fullOf(node));
    held.stream()
        .filter(pg -> now.role(node, pg) == DigestSnapshot.Role.STRANGER)
        .forEach(wanted::add);
    pairs.keySet().removeIf(pg -> !wanted.contains(pg));
    wanted.forEach(pg -> pairs.computeIfAbsent(pg, id -> new ReplicaSyncState(node, id)));
    passTime(nowNanos);
    if (now.book().leftOut(node)) {
      return List.of();
    }
    List<DigestProbe> questions = new ArrayList<>();
    if (now.rows().scan(MissingReplica.of(node), MAX_MISSING_REPLICAS).size()
        < MAX_MISSING_REPLICAS) {
      for (ReplicaSyncState pair : pairs.values()) {
        if (questions.size() < MAX_SEARCHES && !busy.contains(pair)) {
          add(pair, pair.narrow(now, numbers.getAsLong(), nowNanos), questions);
        }
      }
    }
    askWhole(now, busy, MAX_EXCEPT - askLarge(now, busy, questions), questions);
    return questions;
  }

  private void passTime(long nowNanos) {
    long nanos = Math.min(nowNanos - askedAtNanos.orElse(nowNanos), MAX_SILENCE_NANOS);
    askedAtNanos = OptionalLong.of(nowNanos);
    largeWaitedNanos += nanos;
    pairs.values().forEach(pair -> pair.passTime(nanos));
  }

  /// Occasionally adds a large probe, rotating among the placement groups with many unsettled
  /// chunks.
  ///
  /// @param busy receives the probed placement group
  /// @return the number of IDs that the probe excludes
  private int askLarge(
      DigestSnapshot now, List<ReplicaSyncState> busy, List<DigestProbe> questions) {
    if (largeWaitedNanos < LARGE_PAUSE_NANOS) {
      return 0;
    }
    for (ReplicaSyncState pair : round(nextLarge)) {
      if (pair.crowded() && !busy.contains(pair)) {
        largeWaitedNanos = 0;
        nextLarge = pair.pg() + 1;
        busy.add(pair);
        Optional<DigestProbe> question = pair.askLarge(now, numbers.getAsLong());
        add(pair, question, questions);
        return question.map(it -> it.except().size()).orElse(0);
      }
    }
    return 0;
  }

  private List<ReplicaSyncState> round(int first) {
    List<ReplicaSyncState> round = new ArrayList<>(pairs.tailMap(first, true).values());
    round.addAll(pairs.headMap(first, false).values());
    return round;
  }

  /// Adds as many full-range probes as fit, resuming where the previous heartbeat stopped.
  private void askWhole(
      DigestSnapshot now, List<ReplicaSyncState> busy, int maxExcept, List<DigestProbe> questions) {
    int left = MAX_QUESTIONS;
    int except = maxExcept;
    for (ReplicaSyncState pair : round(next)) {
      next = pair.pg();
      if (left == 0 || except <= 0) {
        return;
      }
      if (busy.contains(pair)) {
        continue;
      }
      left--;
      Optional<DigestProbe> question = pair.ask(now, numbers.getAsLong());
      except -= question.map(it -> it.except().size()).orElse(0);
      add(pair, question, questions);
    }
    next = 0;
  }

  private void add(
      ReplicaSyncState pair, Optional<DigestProbe> question, List<DigestProbe> questions) {
    question.ifPresent(
        it -> {
          asked.put(it.number(), pair);
          questions.add(it);
        });
  }

  /// Called after the repair of a difference has been committed.
  public void decided(ChunkDifference finding) {
    ReplicaSyncState pair = pairs.get(finding.pg());
    if (pair != null) {
      pair.decided();
    }
  }

  /// Returns the number of placement groups in which the node is inconsistent.
  public long inconsistent() {
    return pairs.values().stream().filter(ReplicaSyncState::inconsistent).count();
  }

  /// Returns the number of responses evaluated.
  public long compared() {
    return compared;
  }

  /// Returns and clears the most recent protocol violation.
  public Optional<String> nonsense() {
    Optional<String> told = nonsense;
    nonsense = Optional.empty();
    return told;
  }

  /// Collects the changes to this node's `Inconsistency` rows.
  ///
  /// @param found receives new and changed rows
  /// @param resolved receives the keys of rows to delete
  public void note(
      DigestSnapshot now,
      long nowMillis,
      List<Inconsistency> found,
      List<RowKey<Inconsistency>> gone) {
    for (ReplicaSyncState pair : pairs.values()) {
      Optional<Inconsistency> known = now.rows().get(Inconsistency.key(pair.pg(), node));
      Optional<ReplicaSyncState.Verdict> verdict = pair.verdict();
      boolean overdue = pair.overdue() && now.role(node, pair.pg()) == DigestSnapshot.Role.FULL;
      if (overdue && known.isEmpty() && verdict.filter(it -> !it.well()).isEmpty()) {
        found.add(Inconsistency.unverified(pair.pg(), node, nowMillis));
      } else if (verdict.isPresent() && verdict.get().well()) {
        known
            .filter(row -> !overdue && !now.book().leftOut(node))
            .ifPresent(row -> gone.add(row.key()));
      } else if (verdict.isPresent()) {
        long since = known.map(Inconsistency::sinceMillis).orElse(nowMillis);
        Inconsistency row = verdict.get().row(pair.pg(), node, since);
        if (known.filter(row::equals).isEmpty() && !over(now, row, Optional.of(this))) {
          found.add(row);
        }
      }
    }
  }

  /// Returns whether a row is obsolete: its node was removed, is joining or leaving the placement
  /// group, or is a non-member that is down or stores none of the group's chunks.
  ///
  /// @param verifier the node's verifier, if this leader has received a heartbeat from it
  public static boolean over(DigestSnapshot now, Inconsistency row, Optional<NodeVerifier> watch) {
    Optional<Node> node =
        now.rows().get(Node.key(row.node())).filter(it -> it.duty() != Node.Duty.REMOVED);
    return node.isEmpty()
        || switch (now.role(row.node(), row.pg())) {
          case FULL -> false;
          case MOVING -> true;
          case STRANGER ->
              !node.get().up() || watch.filter(it -> !it.held.contains(row.pg())).isPresent();
        };
  }
}
