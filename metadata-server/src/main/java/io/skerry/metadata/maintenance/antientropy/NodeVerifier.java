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

/// One storage node as the leader of a group compares it with the rows: what it is asked, and what
/// its answers come to. An answer is judged once the leader knows everything that was committed
/// when it came, so that no change in between looks like a divergence. One thread at a time.
public final class NodeVerifier {
  /// Placement groups that one heartbeat asks about.
  private static final int MAX_QUESTIONS = 64;

  /// Ids that these leave out together.
  private static final int MAX_EXCEPT = 8_192;

  /// A node gets one large question in so much time.
  private static final long LARGE_PAUSE_NANOS = 1_000_000_000L;

  /// No more of the time between two heartbeats counts as time in which the node was there.
  private static final long MAX_SILENCE_NANOS = 30_000_000_000L;

  /// Divergences that are searched at the same time.
  private static final int MAX_SEARCHES = 4;

  /// While a node has as many copies to fetch, no more are looked for.
  private static final int MAX_MISSING_REPLICAS = 1_024;

  /// Answers that wait to be judged.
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

  /// @param numbers of questions; each comes once, also after a change of leader
  public NodeVerifier(int node, LongSupplier numbers) {
    this.node = node;
    this.numbers = numbers;
  }

  /// Takes what a heartbeat brought.
  ///
  /// @param holds placement groups of which the node has chunks
  /// @param index of the newest entry that is applied here
  public void heard(List<Integer> holds, List<DigestResult> responses, long index) {
    held = new TreeSet<>(holds);
    for (DigestResult response : responses) {
      if (waiting.size() < MAX_WAITING && asked.containsKey(response.number())) {
        waiting.add(new Waiting(response, index));
      }
    }
  }

  /// It has sent what cannot be read: that is no agreement with anything it was asked.
  public void malformed(String what) {
    asked.values().forEach(ReplicaSyncState::nonsense);
    asked.clear();
    nonsense = Optional.of(what);
  }

  /// Judges the answers that this picture has everything for.
  ///
  /// @return in what the node differs; nothing has been done about it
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
        throw new InvalidDigestReplyException("it counted what cannot be");
      }
      return pair.take(now, response, nowNanos)
          .filter(found -> !found.lacking().isEmpty() || !found.unknown().isEmpty());
    } catch (InvalidDigestReplyException e) {
      pair.nonsense();
      nonsense = Optional.of(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  /// What the next heartbeat's answer asks. Nothing of what waits to be judged.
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

  /// Placement groups in which much is deleted take turns, now and then.
  ///
  /// @param busy takes the one that is asked
  /// @return ids that the question leaves out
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

  /// As many as fit, beginning where the last heartbeat ended.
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

  /// A finding has been decided about.
  public void decided(ChunkDifference finding) {
    ReplicaSyncState pair = pairs.get(finding.pg());
    if (pair != null) {
      pair.decided();
    }
  }

  /// Placement groups in which it differs.
  public long inconsistent() {
    return pairs.values().stream().filter(ReplicaSyncState::inconsistent).count();
  }

  /// Answers that were compared.
  public long compared() {
    return compared;
  }

  /// What it said last that no honest node says; told once.
  public Optional<String> nonsense() {
    Optional<String> told = nonsense;
    nonsense = Optional.empty();
    return told;
  }

  /// What is to be written down of the node: rows that are new or other than known ones.
  ///
  /// @param found takes the rows
  /// @param gone takes the keys of rows that are no longer true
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

  /// Whether a row no longer concerns anything: the node is none any more, comes to or goes from
  /// the placement group, or has left it and holds nothing of it, or is not there to be asked.
  ///
  /// @param watch of the row's node, if this leader has heard of it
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
