package io.skerry.client.metadata;

import com.google.protobuf.Message;
import io.skerry.proto.rpc.Delegated;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.Foreseen;
import io.skerry.proto.rpc.Siblings;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.Name;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/// Answers about one namespace that may be given from memory: those whose inodes are delegated,
/// while the lease lasts; and, if the application asks for that, any that is not too old. Bounded;
/// what was not used for longest goes first.
final class AnswerCache {
  /// What an answer costs beside its message, and each inode that it hangs on.
  private static final long ANSWER_BYTES = 400;

  private static final long INODE_BYTES = 150;

  /// A message takes more memory than it has bytes on the wire.
  private static final long BYTES_PER_WIRE_BYTE = 3;

  /// One answer never takes more than this part of the memory.
  private static final long SHARE_MAX = 8;

  private static final StatReply ABSENT = StatReply.newBuilder().setAbsent(true).build();

  private final long bytesMax;
  private final long stalenessNanos;
  private final LongSupplier nanoClock;
  private final LinkedHashMap<Message, Kept> answers = new LinkedHashMap<>(16, 0.75f, true);
  private final Marks marks = new Marks();
  private final OwnNames own = new OwnNames();
  private final Set<Question> open = Collections.newSetFromMap(new IdentityHashMap<>());
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private final LongAdder recalls = new LongAdder();
  private long bytes;
  private long lease;
  private long usableUntilNanos;

  /// Until then somebody else may give an answer again.
  private long lentUntilNanos;

  /// @param staleness how old an answer may be that is not delegated; zero: none is given
  AnswerCache(long bytesMax, Duration staleness, LongSupplier nanoClock) {
    this.bytesMax = bytesMax;
    this.stalenessNanos = staleness.toNanos();
    this.nanoClock = nanoClock;
    this.lentUntilNanos = nanoClock.getAsLong();
  }

  /// An answer and what it hangs on; on nothing if it is not delegated.
  private record Kept(
      Message answer, List<Long> inodes, long bytes, long askedNanos, long freshUntilNanos) {
    boolean delegated() {
      return !inodes.isEmpty();
    }
  }

  /// A question that is being asked. What is asked back meanwhile may be older than its answer, or
  /// newer: nobody knows, so the answer is not kept.
  static final class Question {
    private final Message message;
    private final long lease;
    private final long askedNanos;
    private final Set<Long> recalled = new HashSet<>();
    private boolean changedMeanwhile;

    private Question(Message message, long lease, long askedNanos) {
      this.message = message;
      this.lease = lease;
      this.askedNanos = askedNanos;
    }

    /// The lease to ask under; 0 for none.
    long lease() {
      return lease;
    }
  }

  /// The answer, if there is one that is certainly right at this moment, or not too old.
  ///
  /// @param place another question whose answer would do
  synchronized Optional<Message> find(Message question, Optional<Message> place) {
    Optional<Message> found = find(question).or(() -> place.flatMap(this::find));
    if (found.isEmpty() && question instanceof StatRequest stat && missing(stat.getFile())) {
      found = Optional.of(ABSENT);
    }
    (found.isEmpty() ? misses : hits).increment();
    return found;
  }

  private Optional<Message> find(Message question) {
    long now = nanoClock.getAsLong();
    Kept kept = answers.get(question);
    if (kept != null && kept.freshUntilNanos() - now <= 0) {
      remove(question);
      kept = null;
    }
    if (kept != null && !(kept.delegated() && usable(now)) && !young(kept, now)) {
      kept = null;
    }
    return Optional.ofNullable(kept).map(Kept::answer);
  }

  /// How long this answer is certainly right, unless it is asked back before.
  synchronized long keptUntilNanos(Message question, Message answer) {
    long now = nanoClock.getAsLong();
    Kept kept = answers.get(question);
    if (kept == null || !kept.answer().equals(answer) || !kept.delegated() || !usable(now)) {
      return now;
    }
    lentUntilNanos = usableUntilNanos;
    return now + Math.min(kept.freshUntilNanos() - now, usableUntilNanos - now);
  }

  private boolean young(Kept kept, long now) {
    return now - kept.askedNanos() < stalenessNanos;
  }

  private boolean usable(long now) {
    return lease != 0 && usableUntilNanos - now > 0;
  }

  /// Before a question is sent; {@link #answered} or {@link #failed} must follow.
  synchronized Question ask(Message message) {
    Question question = new Question(message, lease, nanoClock.getAsLong());
    if (lease != 0 || stalenessNanos != 0) {
      open.add(question);
    }
    return question;
  }

  synchronized void failed(Question question) {
    open.remove(question);
  }

  /// Keeps the answer if nothing has come in between.
  ///
  /// @param parts what it says to other questions; kept only if it is delegated
  synchronized void answered(
      Question question,
      Message answer,
      Optional<Delegated> delegated,
      Duration life,
      List<Cacheable.Part> parts) {
    open.remove(question);
    Delegated granted = granted(question, delegated);
    List<Long> on = granted.getInodesList();
    if (on.isEmpty() && (stalenessNanos == 0 || question.changedMeanwhile)) {
      return;
    }
    Term term =
        new Term(granted.getNumber(), question.askedNanos, question.askedNanos + life.toNanos());
    keep(question.message, answer, on, term);
    if (!on.isEmpty()) {
      Set<Long> own = new HashSet<>();
      parts.forEach(part -> own.add(part.inode()));
      List<Long> way = on.stream().filter(inode -> !own.contains(inode)).toList();
      for (Cacheable.Part part : parts) {
        List<Long> both = new ArrayList<>(way);
        both.add(part.inode());
        keep(part.question(), part.answer(), both, term);
      }
    }
    shrink();
  }

  /// Keeps what came with an answer, such as where a directory lies, if nothing has come in
  /// between; before {@link #answered}.
  synchronized void placed(
      Question question, Message place, Message answer, Delegated delegated, Duration life) {
    Delegated granted = granted(question, Optional.of(delegated));
    if (granted.getInodesCount() > 0) {
      long asked = question.askedNanos;
      keep(
          place,
          answer,
          granted.getInodesList(),
          new Term(granted.getNumber(), asked, asked + life.toNanos()));
      shrink();
    }
  }

  /// How long answers of one reply may be given.
  private record Term(long grant, long askedNanos, long freshUntilNanos) {}

  private void keep(Message question, Message answer, List<Long> on, Term term) {
    remove(question);
    long size = size(question, answer, on.size());
    if (size <= bytesMax / SHARE_MAX) {
      on.forEach(inode -> marks.hang(inode, question, term.grant()));
      answers.put(question, new Kept(answer, on, size, term.askedNanos(), term.freshUntilNanos()));
      bytes += size;
    }
  }

  /// What holds still, if anything does.
  private Delegated granted(Question question, Optional<Delegated> delegated) {
    boolean holds =
        delegated.isPresent()
            && lease != 0
            && question.lease() == lease
            && delegated.get().getInodesList().stream().noneMatch(question.recalled::contains);
    return holds ? delegated.get() : Delegated.getDefaultInstance();
  }

  private static long size(Message question, Message answer, int inodes) {
    long wire = (long) answer.getSerializedSize() + question.getSerializedSize();
    return ANSWER_BYTES + BYTES_PER_WIRE_BYTE * wire + INODE_BYTES * inodes;
  }

  private void shrink() {
    while (bytes > bytesMax) {
      Iterator<Message> eldest = answers.keySet().iterator();
      remove(eldest.next());
    }
  }

  private void remove(Message question) {
    Kept kept = answers.remove(question);
    if (kept == null) {
      return;
    }
    bytes -= kept.bytes();
    marks.release(kept.inodes(), question);
  }

  /// What has gone since this was called last, by grants.
  synchronized List<Delegated> takeForgotten() {
    return told(marks.takeForgotten());
  }

  private List<Delegated> told(Map<Long, Long> gone) {
    // An answer that is late may hang on one by an earlier grant, which ends with this one.
    open.forEach(question -> question.recalled.addAll(gone.keySet()));
    return Marks.byGrant(gone);
  }

  /// Before this client changes a file: forgets what that makes void, as far as it can be told
  /// here. What is missed the service asks back.
  synchronized Foreseen foresee(RemotePath path, OwnChange.Kind kind) {
    Foreseen.Builder foreseen = Foreseen.newBuilder().setDelegationLease(lease);
    FileRef file = path.reference();
    List<Message> about = Questions.about(file);
    Optional<Long> there = inode(about);
    if (kind == OwnChange.Kind.ADDING && there.isPresent()) {
      return foreseen.build(); // it will be refused
    }
    long now = nanoClock.getAsLong();
    Optional<Siblings> known =
        kind == OwnChange.Kind.ADDING ? siblings(file, now) : Optional.empty();
    if (known.isPresent() && own.making(known.get().getDirectory(), Questions.name(file), now)) {
      foreseen.setDirectory(known.get().getDirectory()).setName(path.name());
    }
    Set<Long> touched = new HashSet<>();
    there.ifPresent(touched::add);
    if (kind != OwnChange.Kind.ATTRIBUTES && file.getNamesCount() > 0) {
      inode(Questions.about(path.parent().reference())).ifPresent(touched::add);
    }
    Set<Message> gone = new HashSet<>();
    touched.forEach(inode -> gone.addAll(marks.questions(inode)));
    // The mark of its name is among these. What else is forgotten goes with the renewals.
    for (Message question : about) {
      Optional.ofNullable(answers.get(question)).ifPresent(kept -> touched.addAll(kept.inodes()));
      gone.add(question);
    }
    gone.forEach(this::remove);
    return foreseen.addAllReturned(told(marks.takeForgotten(touched))).build();
  }

  private Optional<Long> inode(List<Message> questions) {
    return questions.stream()
        .map(answers::get)
        .filter(Objects::nonNull)
        .flatMap(kept -> Questions.inode(kept.answer()).stream())
        .findFirst();
  }

  /// The service has decided about a change that was foreseen.
  synchronized void decided(Foreseen foreseen) {
    if (foreseen.getDirectory() != 0 && foreseen.getDelegationLease() == lease) {
      own.decided(foreseen.getDirectory(), new Name(foreseen.getName()), nanoClock.getAsLong());
    }
  }

  /// Whether there is certainly nothing under a name, by the names beside it.
  private boolean missing(FileRef file) {
    long now = nanoClock.getAsLong();
    return siblings(file, now)
        .filter(
            known ->
                Collections.binarySearch(known.getDigestsList(), Questions.name(file).digest()) < 0)
        .filter(known -> !own.has(known.getDirectory(), Questions.name(file)))
        .isPresent();
  }

  /// Never by their age: what this client has made since is noted only while they are delegated.
  private Optional<Siblings> siblings(FileRef file, long now) {
    return Questions.siblings(file)
        .map(answers::get)
        .filter(kept -> usable(now) && kept.freshUntilNanos() - now > 0)
        .map(kept -> (Siblings) kept.answer());
  }

  /// Whether they are known.
  synchronized boolean knowsSiblings(FileRef file) {
    return siblings(file, nanoClock.getAsLong()).isPresent();
  }

  /// A lease has begun; everything older is void.
  ///
  /// @param untilNanos when the memory must no longer be used
  synchronized void begun(long number, long untilNanos) {
    over();
    lease = number;
    usableUntilNanos = untilNanos;
  }

  synchronized void renewed(long number, long untilNanos) {
    if (number == lease && untilNanos - usableUntilNanos > 0) {
      usableUntilNanos = untilNanos;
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
    open.forEach(question -> question.recalled.addAll(asked));
    asked.forEach(inode -> marks.questions(inode).forEach(this::remove));
  }

  /// This client has changed something, or may have: it sees that at once, however old its answers
  /// may be. Those that are delegated have been asked back.
  synchronized void changed() {
    if (stalenessNanos == 0) {
      return;
    }
    boolean usable = usable(nanoClock.getAsLong());
    open.forEach(question -> question.changedMeanwhile = true);
    List<Message> old =
        answers.entrySet().stream()
            .filter(entry -> !usable || !entry.getValue().delegated())
            .map(Map.Entry::getKey)
            .toList();
    old.forEach(this::remove);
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
    lease = 0;
    answers.clear();
    marks.clear();
    own.clear();
    bytes = 0;
  }

  /// What the cache has done and has.
  record Counts(long hits, long misses, long recalls, long bytes) {}

  synchronized Counts counts() {
    return new Counts(hits.sum(), misses.sum(), recalls.sum(), bytes);
  }
}
