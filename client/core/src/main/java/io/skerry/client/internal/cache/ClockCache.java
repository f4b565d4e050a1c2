package io.skerry.client.internal.cache;

import com.google.protobuf.Message;
import io.skerry.client.internal.cache.Principal.AnswerKey;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Answers by their questions, within so many bytes. Any thread may look one up without a lock;
/// everything else is guarded by the cache. So the order of use is not kept: the oldest answer goes
/// first, but one that was used meanwhile gets a second chance (CLOCK; Corbato, 1968).
public final class ClockCache {
  /// What an answer costs beside its message, and each hook by which it hangs on a mark.
  private static final long RESPONSE_BYTES = 600;

  private static final long HOOK_BYTES = 40;

  /// Counted once: most answers share those of their way.
  private static final long MARK_BYTES = 100;

  /// A message takes more memory than it has bytes on the wire.
  private static final long BYTES_PER_WIRE_BYTE = 3;

  /// One answer never takes more than this part of the memory.
  private static final long MAX_SHARE = 8;

  /// Answers of one topic. Somebody may choose names that all have the same.
  static final int MAX_TOPIC = 32;

  /// At a time: a renewal waits for it.
  private static final int MAX_EXPIRED = 2_000;

  private final long maxBytes;

  /// By [AnswerKey#topic]; the lists are immutable.
  private final Map<Integer, List<Kept>> byTopic = new ConcurrentHashMap<>();

  private final Set<Kept> byAge = new LinkedHashSet<>();
  private final InvalidationIndex<Kept> marks = new InvalidationIndex<>();
  private long bytes;

  ClockCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /// How long answers of one reply may be given.
  ///
  /// @param lease under which they are delegated; 0 if they are not
  record Term(long lease, long grant, long askedNanos, long freshUntilNanos) {}

  /// An answer that somebody else may give again, and what it hangs on.
  public record Lent(Message response, List<Long> marks, long untilNanos) {}

  /// One answer; equal to itself only.
  static final class Kept {
    private final AnswerKey key;
    private final int topic;
    private final Message response;
    private final Term term;
    private final long bytes;
    private final List<InvalidationIndex.Hook<Kept>> hooks;

    /// Without a lock: a use that is missed costs one question.
    private boolean used;

    private Kept(AnswerKey key, Message response, Term term, int marks) {
      this.key = key;
      this.topic = key.topic();
      this.response = response;
      this.term = term;
      long wire = (long) response.getSerializedSize() + key.question().getSerializedSize();
      this.bytes = RESPONSE_BYTES + BYTES_PER_WIRE_BYTE * wire + HOOK_BYTES * marks;
      this.hooks = new ArrayList<>(marks);
    }

    Message question() {
      return key.question();
    }

    Message answer() {
      return response;
    }

    Term term() {
      return term;
    }

    /// What it hangs on.
    List<Long> marks() {
      List<Long> marks = new ArrayList<>(hooks.size());
      hooks.forEach(hook -> marks.add(hook.mark()));
      return marks;
    }
  }

  /// The newest that answers a question.
  Optional<Kept> get(AnswerKey key) {
    List<Kept> about = about(key.topic());
    for (int i = about.size() - 1; i >= 0; i--) {
      Kept kept = about.get(i);
      if (kept.key.principal().equals(key.principal())
          && CacheKeys.answers(kept.question(), kept.response, key.question())) {
        if (!kept.used) {
          kept.used = true;
        }
        return Optional.of(kept);
      }
    }
    return Optional.empty();
  }

  /// The answers about one file and, seldom, about others.
  List<Kept> about(int topic) {
    return byTopic.getOrDefault(topic, List.of());
  }

  /// Keeps an answer in place of the last one, unless it is too large.
  ///
  /// @param on marks that it hangs on; none if it is not delegated
  void put(AnswerKey key, Message response, List<Long> on, Term term) {
    Kept kept = new Kept(key, response, term, on.size());
    for (Kept last : about(kept.topic)) {
      if (last.key.equals(key)) {
        remove(last);
      }
    }
    if (kept.bytes + MARK_BYTES * on.size() > maxBytes / MAX_SHARE) {
      return;
    }
    on.forEach(mark -> kept.hooks.add(marks.hang(mark, kept, term.grant())));
    makeRoom(kept.bytes);
    if (about(kept.topic).size() == MAX_TOPIC) {
      remove(about(kept.topic).get(0));
    }
    byAge.add(kept);
    List<Kept> more = new ArrayList<>(about(kept.topic));
    more.add(kept);
    byTopic.put(kept.topic, List.copyOf(more));
    bytes += kept.bytes;
  }

  private void makeRoom(long wanted) {
    for (int chances = byAge.size(); bytes() + wanted > maxBytes; chances--) {
      Kept oldest = byAge.iterator().next();
      if (oldest.used && chances > 0) {
        oldest.used = false;
        byAge.remove(oldest);
        byAge.add(oldest);
      } else {
        remove(oldest);
      }
    }
  }

  /// Removes some that are too old to be given: the service delegates only so much to all clients.
  /// One that stands behind a younger one goes with that.
  void expire(long nowNanos) {
    for (int count = 0; count < MAX_EXPIRED && !byAge.isEmpty(); count++) {
      Kept oldest = byAge.iterator().next();
      if (oldest.term.freshUntilNanos() - nowNanos > 0) {
        return;
      }
      remove(oldest);
    }
  }

  /// Does nothing if it has gone already.
  void remove(Kept kept) {
    if (byAge.remove(kept)) {
      List<Kept> rest = new ArrayList<>(about(kept.topic));
      rest.remove(kept);
      if (rest.isEmpty()) {
        byTopic.remove(kept.topic);
      } else {
        byTopic.put(kept.topic, List.copyOf(rest));
      }
      bytes -= kept.bytes;
      kept.hooks.forEach(marks::release);
    }
  }

  /// Removes every answer that hangs on a mark.
  void removeAll(long mark) {
    marks.hanging(mark).forEach(this::remove);
  }

  List<Kept> all() {
    return List.copyOf(byAge);
  }

  InvalidationIndex<Kept> marks() {
    return marks;
  }

  long bytes() {
    return bytes + MARK_BYTES * marks.size();
  }

  void clear() {
    byTopic.clear();
    byAge.clear();
    marks.clear();
    bytes = 0;
  }
}
