package io.skerry.client.internal.cache;

import com.google.protobuf.Message;
import io.skerry.client.internal.cache.ClockCache.Kept;
import io.skerry.client.internal.cache.ClockCache.Term;
import io.skerry.client.internal.cache.Principal.AnswerKey;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.Delegated;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.Foreseen;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.Siblings;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.Name;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/// The cached responses of one namespace. An entry is served while its delegation lease is valid
/// or, if the application allows, within the staleness bound. Thread-safe. Hits need no lock,
/// because entries are removed before their recall is acknowledged.
final class MetadataCache {
  private static final StatReply ABSENT = StatReply.newBuilder().setAbsent(true).build();

  private final long stalenessNanos;
  private final LongSupplier nanoClock;
  private final ClockCache responses;
  private final LocallyCreatedNames own = new LocallyCreatedNames();
  private final Set<Question> open = Collections.newSetFromMap(new IdentityHashMap<>());
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private final LongAdder recalls = new LongAdder();
  private volatile Lease lease = Lease.NONE;

  /// Time until which an external cache may serve entries.
  private long lentUntilNanos;

  /// @param staleness maximum age of undelegated entries; zero disables them
  MetadataCache(long maxBytes, Duration staleness, LongSupplier nanoClock) {
    this.responses = new ClockCache(maxBytes);
    this.stalenessNanos = staleness.toNanos();
    this.nanoClock = nanoClock;
    this.lentUntilNanos = nanoClock.getAsLong();
  }

  /// @param untilNanos time after which delegated entries must not be served
  private record Lease(long number, long untilNanos) {
    static final Lease NONE = new Lease(0, 0);

    boolean covers(Kept kept, long now) {
      return number != 0 && kept.term().lease() == number && untilNanos - now > 0;
    }
  }

  /// A request in flight. A recall that arrives meanwhile cannot be ordered against the response,
  /// so an affected response is not cached.
  static final class Question {
    private final AnswerKey key;
    private final long lease;
    private final long askedNanos;

    /// The sets are shared between pending requests, because each may contain thousands of keys.
    private final List<Set<Long>> recalled = new ArrayList<>();

    private boolean changedMeanwhile;

    private Question(AnswerKey key, long lease, long askedNanos) {
      this.key = key;
      this.lease = lease;
      this.askedNanos = askedNanos;
    }

    private boolean recalled(List<Long> marks) {
      for (Set<Long> gone : recalled) {
        if (!Collections.disjoint(gone, marks)) {
          return true;
        }
      }
      return false;
    }

    private AnswerKey keyOf(Message other) {
      return key.principal().key(other);
    }

    /// Returns the lease ID to send with the request; 0 if there is none.
    long lease() {
      return lease;
    }
  }

  /// Returns a cached response that is current or within the staleness bound.
  ///
  /// @param dentryKey an alternative key whose response is also acceptable
  Optional<Message> find(AnswerKey key, Optional<Message> place) {
    Optional<Message> found =
        find(key).or(() -> place.map(key.principal()::key).flatMap(this::find));
    if (found.isEmpty()
        && key.question() instanceof StatRequest stat
        && missing(key.principal(), stat.getFile())) {
      found = Optional.of(ABSENT);
    }
    (found.isEmpty() ? misses : hits).increment();
    return found;
  }

  /// Looks up one key without updating the hit and miss counters.
  Optional<Message> find(AnswerKey key) {
    return responses.get(key).filter(this::usable).map(Kept::answer);
  }

  private boolean usable(Kept kept) {
    long now = nanoClock.getAsLong();
    if (kept.term().freshUntilNanos() - now <= 0) {
      synchronized (this) {
        responses.remove(kept);
      }
      return false;
    }
    return lease.covers(kept, now) || now - kept.term().askedNanos() < stalenessNanos;
  }

  /// Leases a response to an external cache and returns the time until which it is valid unless
  /// recalled.
  synchronized long keptUntilNanos(AnswerKey key, Message response) {
    long now = nanoClock.getAsLong();
    Optional<Kept> kept =
        responses.get(key).filter(it -> it.answer().equals(response) && lease.covers(it, now));
    if (kept.isEmpty()) {
      return now;
    }
    lentUntilNanos = lease.untilNanos();
    return now + Math.min(kept.get().term().freshUntilNanos() - now, lentUntilNanos - now);
  }

  /// Returns a response for an external cache, if it is delegated.
  synchronized Optional<ClockCache.Lent> lend(AnswerKey key) {
    return responses
        .get(key)
        .map(it -> new ClockCache.Lent(it.answer(), it.marks(), keptUntilNanos(key, it.answer())))
        .filter(it -> it.untilNanos() - nanoClock.getAsLong() > 0);
  }

  /// Registers a request before it is sent. [#complete] or [#abandon] must follow.
  synchronized Question ask(AnswerKey key) {
    Question question = new Question(key, lease.number(), nanoClock.getAsLong());
    if (lease.number() != 0 || stalenessNanos != 0) {
      open.add(question);
    }
    return question;
  }

  synchronized void failed(Question question) {
    open.remove(question);
  }

  /// Caches a response unless it was invalidated in flight.
  synchronized void answered(
      Question question, Message response, Optional<Delegated> delegated, Duration life) {
    open.remove(question);
    Delegated granted = granted(question, delegated);
    List<Long> on = granted.getInodesList();
    if (on.isEmpty() && (stalenessNanos == 0 || question.changedMeanwhile)) {
      return;
    }
    responses.put(question.key, response, on, term(question, granted, life));
  }

  /// Caches a page's entries unless they were invalidated in flight. Call before [#complete].
  void listed(Question question, ListReply page) {
    List<ListedEntries.Part> parts = ListedEntries.of((ListRequest) question.key.question(), page);
    synchronized (this) {
      Delegated granted = granted(question, Optional.of(ListedEntries.grant(page)));
      if (granted.getInodesCount() > 0) {
        Term term = term(question, granted, CacheableQuery.STAT.life());
        parts.forEach(
            part ->
                responses.put(
                    question.keyOf(part.question()), part.response(), part.marks(), term));
      }
    }
  }

  /// Caches extra data from a response, such as a dentry, unless it was invalidated in flight. Call
  /// before [#complete].
  synchronized void placed(
      Question question, Message place, Message response, Delegated delegated, Duration life) {
    Delegated granted = granted(question, Optional.of(delegated));
    if (granted.getInodesCount() > 0) {
      responses.put(
          question.keyOf(place), response, granted.getInodesList(), term(question, granted, life));
    }
  }

  private static Term term(Question question, Delegated granted, Duration life) {
    long lease = granted.getInodesCount() == 0 ? 0 : question.lease;
    long asked = question.askedNanos;
    return new Term(lease, granted.getNumber(), asked, asked + life.toNanos());
  }

  /// Returns the delegation if it is still valid, otherwise an empty one.
  private Delegated granted(Question question, Optional<Delegated> delegated) {
    boolean holds =
        delegated.isPresent()
            && lease.number() != 0
            && question.lease() == lease.number()
            && !question.recalled(delegated.get().getInodesList());
    return holds ? delegated.get() : Delegated.getDefaultInstance();
  }

  synchronized void forget(AnswerKey key) {
    responses.get(key).ifPresent(responses::remove);
  }

  /// Returns the keys that became unused since the last call, grouped by grant.
  synchronized List<Delegated> takeForgotten() {
    responses.expire(nanoClock.getAsLong());
    return told(responses.marks().takeForgotten());
  }

  private List<Delegated> told(Map<Long, Long> gone) {
    // A response in flight may depend on an earlier grant of these keys, which also ends now.
    outdate(gone.keySet());
    return InvalidationIndex.byGrant(gone);
  }

  private void outdate(Set<Long> marks) {
    if (!marks.isEmpty()) {
      open.forEach(question -> question.recalled.add(marks));
    }
  }

  /// Evicts the entries that a local mutation is expected to invalidate. Best effort: the server
  /// recalls any that are missed.
  Foreseen foresee(Principal principal, RemotePath path, SelfInvalidation.Kind kind) {
    // Entries added between these lookups and taking the lock are missed.
    List<Kept> about = responses.about(principal.topic(path));
    Optional<Long> there = inode(about);
    if (kind == SelfInvalidation.Kind.ADDING && there.isPresent()) {
      return Foreseen.getDefaultInstance(); // the mutation will be rejected
    }
    List<Kept> above =
        kind == SelfInvalidation.Kind.ATTRIBUTES || path.names().isEmpty()
            ? List.of()
            : responses.about(principal.topic(path.parent()));
    if (about.isEmpty() && above.isEmpty()) {
      return Foreseen.getDefaultInstance();
    }
    Set<Long> touched = new HashSet<>();
    there.ifPresent(touched::add);
    inode(above).ifPresent(touched::add);
    if (kind != SelfInvalidation.Kind.ATTRIBUTES) {
      path.parent().numbered().ifPresent(touched::add);
    }
    Optional<AnswerKey> beside =
        kind == SelfInvalidation.Kind.ADDING
            ? principal.siblings(path.reference())
            : Optional.empty();
    synchronized (this) {
      Foreseen.Builder foreseen = Foreseen.newBuilder().setDelegationLease(lease.number());
      long now = nanoClock.getAsLong();
      Optional<Siblings> known = siblings(beside, now);
      if (known.isPresent() && own.making(known.get().getDirectory(), new Name(path.name()), now)) {
        foreseen.setDirectory(known.get().getDirectory()).setName(path.name());
      }
      touched.forEach(responses::removeAll);
      // These include the dentry's key. Other unused keys are returned with lease renewals.
      for (Kept kept : about) {
        if (!(kept.answer() instanceof Siblings)) {
          touched.addAll(kept.marks());
          responses.remove(kept);
        }
      }
      return foreseen.addAllReturned(told(responses.marks().takeForgotten(touched))).build();
    }
  }

  /// Returns the cached inode ID of a path or, failing that, of its link target.
  private static Optional<Long> inode(List<Kept> about) {
    Optional<Long> followed = Optional.empty();
    for (Kept kept : about) {
      Optional<Long> inode = CacheKeys.inode(kept.answer());
      if (inode.isPresent() && !CacheKeys.follows(kept.question())) {
        return inode;
      }
      followed = followed.isPresent() ? followed : inode;
    }
    return followed;
  }

  /// Records that the outcome of a self-invalidated mutation is known.
  void decided(Foreseen foreseen) {
    if (foreseen.getDirectory() == 0) {
      return;
    }
    synchronized (this) {
      if (foreseen.getDelegationLease() == lease.number()) {
        own.decided(foreseen.getDirectory(), new Name(foreseen.getName()), nanoClock.getAsLong());
      }
    }
  }

  /// Returns whether the directory's cached name set proves that the file does not exist.
  private synchronized boolean missing(Principal principal, FileRef file) {
    return siblings(principal.siblings(file), nanoClock.getAsLong())
        .filter(
            known ->
                Collections.binarySearch(known.getDigestsList(), CacheKeys.name(file).digest()) < 0)
        .filter(known -> !own.has(known.getDirectory(), CacheKeys.name(file)))
        .isPresent();
  }

  /// Ignores the staleness bound, because local creations are tracked only under a delegation.
  private Optional<Siblings> siblings(Optional<AnswerKey> question, long now) {
    return question
        .flatMap(responses::get)
        .filter(kept -> lease.covers(kept, now) && kept.term().freshUntilNanos() - now > 0)
        .map(kept -> (Siblings) kept.answer());
  }

  /// Returns whether the name set of the file's directory is cached.
  boolean knowsSiblings(Principal principal, FileRef file) {
    return siblings(principal.siblings(file), nanoClock.getAsLong()).isPresent();
  }

  /// Starts a new lease and discards all entries.
  ///
  /// @param untilNanos time after which delegated entries must not be served
  synchronized void begun(long number, long untilNanos) {
    over();
    lease = new Lease(number, untilNanos);
  }

  synchronized void renewed(long number, long untilNanos) {
    if (number == lease.number() && untilNanos - lease.untilNanos() > 0) {
      lease = new Lease(number, untilNanos);
    }
  }

  /// Evicts all entries that depend on these invalidation keys.
  ///
  /// @param keys empty to evict everything and end the lease
  synchronized void recall(List<Long> asked) {
    recalls.increment();
    if (asked.isEmpty()) {
      over();
      return;
    }
    outdate(new HashSet<>(asked));
    asked.forEach(responses::removeAll);
  }

  /// Evicts undelegated entries after a possible local mutation, to guarantee read-your-writes.
  /// Affected delegated entries have already been recalled.
  void changed() {
    if (stalenessNanos == 0) {
      return;
    }
    synchronized (this) {
      long now = nanoClock.getAsLong();
      open.forEach(question -> question.changedMeanwhile = true);
      responses.all().stream().filter(kept -> !lease.covers(kept, now)).forEach(responses::remove);
    }
  }

  /// Ends the lease, unless an external cache may still serve entries and therefore needs recalls.
  synchronized boolean overUnlessLent() {
    if (lentUntilNanos - nanoClock.getAsLong() > 0) {
      return false;
    }
    over();
    return true;
  }

  /// Ends the lease and clears the cache.
  synchronized void over() {
    lease = Lease.NONE;
    responses.clear();
    own.clear();
  }

  /// Cache counters and current size.
  record Counts(long hits, long misses, long recalls, long bytes) {}

  synchronized Counts counts() {
    return new Counts(hits.sum(), misses.sum(), recalls.sum(), responses.bytes());
  }
}
