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

/// Answers about one namespace that may be given from memory: those whose inodes are delegated,
/// while the lease lasts; and, if the application asks for that, any that is not too old. Finding
/// one takes no lock: it was right while it was there, and what is asked back is gone before the
/// service hears of that.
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

  /// Until then somebody else may give an answer again.
  private long lentUntilNanos;

  /// @param staleness how old an answer may be that is not delegated; zero: none is given
  MetadataCache(long maxBytes, Duration staleness, LongSupplier nanoClock) {
    this.responses = new ClockCache(maxBytes);
    this.stalenessNanos = staleness.toNanos();
    this.nanoClock = nanoClock;
    this.lentUntilNanos = nanoClock.getAsLong();
  }

  /// @param untilNanos when the memory must no longer be used
  private record Lease(long number, long untilNanos) {
    static final Lease NONE = new Lease(0, 0);

    boolean covers(Kept kept, long now) {
      return number != 0 && kept.term().lease() == number && untilNanos - now > 0;
    }
  }

  /// A question that is being asked. What is asked back meanwhile may be older than its answer, or
  /// newer: nobody knows, so the answer is not kept.
  static final class Question {
    private final AnswerKey key;
    private final long lease;
    private final long askedNanos;

    /// Shared by all questions that were open: thousands of marks go at once.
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

    /// The lease to ask under; 0 for none.
    long lease() {
      return lease;
    }
  }

  /// The answer, if there is one that is certainly right at this moment, or not too old.
  ///
  /// @param place another question whose answer would do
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

  /// The same without being counted.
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

  /// How long this answer is certainly right, unless it is asked back before.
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

  /// The answer, if it is delegated.
  synchronized Optional<ClockCache.Lent> lend(AnswerKey key) {
    return responses
        .get(key)
        .map(it -> new ClockCache.Lent(it.answer(), it.marks(), keptUntilNanos(key, it.answer())))
        .filter(it -> it.untilNanos() - nanoClock.getAsLong() > 0);
  }

  /// Before a question is sent; {@link #answered} or {@link #failed} must follow.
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

  /// Keeps the answer if nothing has come in between.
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

  /// Keeps the entries of a page if nothing has come in between; before {@link #answered}.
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

  /// Keeps what came with an answer, such as where a directory lies, if nothing has come in
  /// between; before {@link #answered}.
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

  /// What holds still, if anything does.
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

  /// What has gone since this was called last, by grants.
  synchronized List<Delegated> takeForgotten() {
    responses.expire(nanoClock.getAsLong());
    return told(responses.marks().takeForgotten());
  }

  private List<Delegated> told(Map<Long, Long> gone) {
    // An answer that is late may hang on one by an earlier grant, which ends with this one.
    outdate(gone.keySet());
    return InvalidationIndex.byGrant(gone);
  }

  private void outdate(Set<Long> marks) {
    if (!marks.isEmpty()) {
      open.forEach(question -> question.recalled.add(marks));
    }
  }

  /// Before this client changes a file: forgets what that makes void, as far as it can be told
  /// here. What is missed the service asks back.
  Foreseen foresee(Principal principal, RemotePath path, SelfInvalidation.Kind kind) {
    // What comes between these looks and the lock is missed.
    List<Kept> about = responses.about(principal.topic(path));
    Optional<Long> there = inode(about);
    if (kind == SelfInvalidation.Kind.ADDING && there.isPresent()) {
      return Foreseen.getDefaultInstance(); // it will be refused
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
      // The mark of its name is among these. What else is forgotten goes with the renewals.
      for (Kept kept : about) {
        if (!(kept.answer() instanceof Siblings)) {
          touched.addAll(kept.marks());
          responses.remove(kept);
        }
      }
      return foreseen.addAllReturned(told(responses.marks().takeForgotten(touched))).build();
    }
  }

  /// What has a name; failing that, what it leads to.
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

  /// The service has decided about a change that was foreseen.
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

  /// Whether there is certainly nothing under a name, by the names beside it.
  private synchronized boolean missing(Principal principal, FileRef file) {
    return siblings(principal.siblings(file), nanoClock.getAsLong())
        .filter(
            known ->
                Collections.binarySearch(known.getDigestsList(), CacheKeys.name(file).digest()) < 0)
        .filter(known -> !own.has(known.getDirectory(), CacheKeys.name(file)))
        .isPresent();
  }

  /// Never by their age: what this client has made since is noted only while they are delegated.
  private Optional<Siblings> siblings(Optional<AnswerKey> question, long now) {
    return question
        .flatMap(responses::get)
        .filter(kept -> lease.covers(kept, now) && kept.term().freshUntilNanos() - now > 0)
        .map(kept -> (Siblings) kept.answer());
  }

  /// Whether they are known.
  boolean knowsSiblings(Principal principal, FileRef file) {
    return siblings(principal.siblings(file), nanoClock.getAsLong()).isPresent();
  }

  /// A lease has begun; everything older is void.
  ///
  /// @param untilNanos when the memory must no longer be used
  synchronized void begun(long number, long untilNanos) {
    over();
    lease = new Lease(number, untilNanos);
  }

  synchronized void renewed(long number, long untilNanos) {
    if (number == lease.number() && untilNanos - lease.untilNanos() > 0) {
      lease = new Lease(number, untilNanos);
    }
  }

  /// Forgets every answer that hangs on one of these.
  ///
  /// @param asked empty: every answer
  synchronized void recall(List<Long> asked) {
    recalls.increment();
    if (asked.isEmpty()) {
      over();
      return;
    }
    outdate(new HashSet<>(asked));
    asked.forEach(responses::removeAll);
  }

  /// This client has changed something, or may have: it sees that at once, however old its answers
  /// may be. Those that are delegated have been asked back.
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

  /// Ends the lease unless somebody else may still give an answer again: the service would ask
  /// nobody any more.
  synchronized boolean overUnlessLent() {
    if (lentUntilNanos - nanoClock.getAsLong() > 0) {
      return false;
    }
    over();
    return true;
  }

  /// The lease is over.
  synchronized void over() {
    lease = Lease.NONE;
    responses.clear();
    own.clear();
  }

  /// What the cache has done and has.
  record Counts(long hits, long misses, long recalls, long bytes) {}

  synchronized Counts counts() {
    return new Counts(hits.sum(), misses.sum(), recalls.sum(), responses.bytes());
  }
}
