package io.skerry.sync.internal.engine;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.Relocatable;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.ContentHasher;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.Permissions;
import io.skerry.sync.internal.plan.Step;
import io.skerry.sync.internal.state.AgreedContent;
import io.skerry.sync.internal.state.Intent;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps the base consistent with changes that a crash or a lost response can interrupt. The order
/// is always: store the intent, change the endpoint, flush it, then advance the base. Thread-safe.
final class Journal {
  private final PairContext pair;
  private final SyncState state;
  private final PassTracker tracker;

  /// A step with the content that it transfers.
  ///
  /// @param digest null for other types than files, and if only the target will compute it
  record Prepared(Step step, @Nullable Digest digest, AgreedContent content) {}

  Journal(PairContext pair, PassTracker tracker) {
    this.pair = pair;
    this.state = pair.state();
    this.tracker = tracker;
  }

  void begin(List<Prepared> changes) throws IOException {
    pair.flush(); // A power failure must not take a source back behind its copy.
    state.update(() -> {
      for (Prepared change : changes) {
        Step step = change.step();
        Entry source =
            step.kind() == Step.Kind.DELETE
                ? Entry.ABSENT
                : step.source().withDigest(change.digest());
        state.putIntent(new Intent(step.path(), step.target(), step.expected(), source));
      }
    });
  }

  void finish(List<Prepared> changes, List<Outcome> outcomes) throws IOException {
    Map<String, Long> ended = new HashMap<>();
    changes.stream()
        .map(Prepared::step)
        .filter(step -> endsRemoteEntry(step.target(), step.item().base(), step.source()))
        .forEach(step -> ended.put(step.path(), step.item().base().remote().id()));
    Set<String> moved = movedAway(ended);
    pair.flush();
    pair.advancePositions();
    state.update(() -> {
      for (int i = 0; i < changes.size(); i++) {
        if (outcomes.get(i) instanceof Outcome.Applied applied) {
          advance(changes.get(i), applied, moved);
        } else if (outcomes.get(i) instanceof Outcome.Failed failed
            && failed.cause() instanceof StaleEntryException) {
          abandon(changes.get(i).step());
        }
      }
    });
    for (int i = 0; i < changes.size(); i++) {
      if (outcomes.get(i) instanceof Outcome.Applied) {
        tracker.changed(changes.get(i).step());
      }
    }
    tracker.advance(changes.size(), 0);
    for (int i = 0; i < changes.size(); i++) {
      if (outcomes.get(i) instanceof Outcome.Failed failed) {
        tracker.fail(changes.get(i).step().item(), failed.cause());
      }
    }
  }

  void beginMoves(List<Move> moves) throws IOException {
    pair.flush();
    state.update(() -> {
      for (Move move : moves) {
        Item from = move.from();
        state.putIntent(
            new Intent(
                from.path(),
                move.target(),
                from.on(move.target()),
                Entry.ABSENT,
                move.to().path()));
      }
    });
  }

  /// Records the renames that succeeded. [#recover] examines the others.
  void finishMoves(List<Move> done) throws IOException {
    pair.flush();
    pair.advancePositions();
    state.update(() -> {
      for (Move move : done) {
        state.removeIntent(move.from().path());
        state.move(move.from().path(), move.to().path());
      }
    });
    done.forEach(tracker::changed);
  }

  private void advance(Prepared change, Outcome.Applied applied, Set<String> moved)
      throws IOException {
    Step step = change.step();
    state.removeIntent(step.path());
    if (moved.contains(step.path())) {
      state.recordMovedAway(step.path());
    }
    if (step.kind() == Step.Kind.DELETE) {
      state.delete(step.path());
      if (!step.source().isAbsent()) {
        tracker.revisit(step.path());
      }
      return;
    }
    Entry result = withoutOwnChanges(step, applied.entry());
    Digest digest =
        change.digest() == null && result.isFile()
            ? applied.layout().fingerprint()
            : change.digest();
    state.put(
        step.path(),
        Entries.of(step.target(), result.withDigest(digest), step.source().withDigest(digest)),
        step.kind() == Step.Kind.COPY
            ? change.content().with(step.target(), applied.layout())
            : change.content());
  }

  /// Returns the paths whose remote entry has disappeared or been replaced only because it was
  /// moved, perhaps to where this pair does not see it. Without an answer, any may have been.
  ///
  /// @param ended the IDs of the entries that have left the paths
  private Set<String> movedAway(Map<String, Long> ended) {
    Optional<Relocatable> remote = pair.remote().relocatable();
    if (ended.isEmpty() || remote.isEmpty()) {
      return Set.of();
    }
    try {
      Set<Long> existing = remote.get().existing(new HashSet<>(ended.values()));
      Set<String> moved = new HashSet<>(ended.keySet());
      moved.removeIf(path -> !existing.contains(ended.get(path)));
      return moved;
    } catch (IOException e) {
      return ended.keySet(); // The next call reports a lasting failure.
    }
  }

  /// Returns whether a change of the local side follows the end of the remote entry in the base.
  private static boolean endsRemoteEntry(Side target, Entries base, Entry source) {
    Entry old = base.remote();
    return target == Side.LOCAL && old.isPresent() && !old.isUnbound() && old.id() != source.id();
  }

  /// Keeps the target's own attribute changes out of the base, so that they travel next. A mode
  /// that the device must adopt counts as one.
  private Entry withoutOwnChanges(Step step, Entry result) {
    if (step.attributes().equals(step.agreedAttributes())) {
      if (step.target() == Side.LOCAL
          || !pair.options().direction().modifies(Side.LOCAL)
          || !Permissions.correctsDevice(step, result)) {
        return result;
      }
      tracker.revisit(step.path());
      int local = step.source().attributes().mode() | (result.attributes().mode() & Attributes.ACL);
      return result.withAttributes(result.attributes().withMode(local));
    }
    tracker.revisit(step.path());
    Attributes agreed = step.agreedAttributes();
    boolean discardsMode =
        step.target() == Side.LOCAL
            && !agreed.hasOwner()
            && (agreed.mode() == step.attributes().mode()
                || (step.kind() == Step.Kind.COPY && Permissions.isReplaced(step.item())));
    return result.withAttributes(
        discardsMode ? agreed.withMode(result.attributes().mode()) : agreed);
  }

  /// Records that a step was rejected. Its target is hashed again, since it may differ from the
  /// base although its stamp does not.
  void abandon(Step step) throws IOException {
    state.removeIntent(step.path());
    Entries base = state.base(step.path());
    if (base.local().isFile() && pair.on(step.target()).isHashing()) {
      state.put(
          step.path(),
          base.with(step.target(), base.on(step.target()).withoutStamp()),
          state.content(step.path()));
    }
  }

  /// Determines the outcome of each stored intent from its target. If the target has changed again,
  /// the path loses its base, so that neither side is overwritten or deleted. If it is unreadable,
  /// the intent remains and its paths are left alone.
  void recover(ContentHasher reader) throws IOException {
    recover(reader, this::movedAway);
  }

  private void recover(ContentHasher reader, Function<Map<String, Long>, Set<String>> movedAway)
      throws IOException {
    List<Intent> intents = state.intents();
    Map<String, Entry> unsettled = new HashMap<>();
    if (!intents.isEmpty()) {
      List<Entry> found =
          pair.parallel()
              .map(intents, PairContext.NETWORK_THREADS, intent -> inspect(intent, reader));
      Map<String, Long> ended = new HashMap<>();
      for (Intent intent : intents) {
        Entries base = state.base(intent.path());
        if (!intent.isMove() && endsRemoteEntry(intent.target(), base, intent.source())) {
          ended.put(intent.path(), base.remote().id());
        }
      }
      Set<String> moved = movedAway.apply(ended);
      pair.flush();
      pair.advancePositions();
      state.update(() -> {
        for (int i = 0; i < intents.size(); i++) {
          Intent intent = intents.get(i);
          if (moved.contains(intent.path())) {
            state.recordMovedAway(intent.path());
          }
          if (found.get(i).type() != Entry.Type.UNKNOWN) {
            settle(intent, found.get(i), reader);
            continue;
          }
          unsettled.put(intent.path(), found.get(i));
          if (intent.isMove()) {
            unsettled.put(intent.movedTo(), found.get(i));
          }
        }
      });
    }
    tracker.setUnsettled(unsettled);
  }

  /// Like [#recover], after the remote side has moved. A remote change that is not found there
  /// counts as never attempted.
  void recoverAfterRelocation(ContentHasher reader) throws IOException {
    for (Intent it : state.intents()) {
      if (it.target() == Side.REMOTE && it.isMove()) {
        state.removeIntent(it.path());
      } else if (it.target() == Side.REMOTE) {
        state.putIntent(new Intent(it.path(), it.target(), it.expected().unbound(), it.source()));
      }
    }
    recover(reader, Map::keySet); // The new place knows nothing about the former IDs.
    for (Intent unreadable : state.intents()) {
      state.update(() -> {
        state.removeIntent(unreadable.path());
        state.remove(unreadable.path());
      });
    }
  }

  /// Returns the entry that the change may have produced.
  private Entry inspect(Intent intent, ContentHasher reader) throws IOException {
    try {
      Entry entry = pair.on(intent.target()).stat(intent.path());
      if (intent.isMove()) {
        return isSameInode(entry, intent.expected())
            ? Entry.ABSENT
            : pair.on(intent.target()).stat(intent.movedTo());
      }
      boolean comparable = entry.size() == intent.source().size() && !changesOnlyAttributes(intent);
      if (!entry.isFile() || !comparable || entry.sameVersion(intent.expected())) {
        return entry;
      }
      ContentHasher.Hashed hashed = reader.hash(intent.target(), intent.path(), entry);
      Digest ofLayout = hashed.layout().fingerprint();
      return entry.withDigest(
          ofLayout.equals(intent.source().digest()) ? ofLayout : hashed.digest());
    } catch (IOException e) {
      return tracker.unreadable(intent.path(), e);
    }
  }

  private void settle(Intent intent, Entry found, ContentHasher reader) throws IOException {
    String path = intent.path();
    Entry expected = intent.expected();
    state.removeIntent(path);
    if (intent.isMove()) {
      if (isSameInode(found, expected) && hasParentInBase(intent.movedTo())) {
        state.move(path, intent.movedTo());
      }
      return;
    }
    Item item =
        new Item(path, state.base(path), Entries.of(intent.target(), expected, intent.source()));
    if (changesOnlyAttributes(intent)) {
      Step step = new Step(Step.Kind.ATTRIBUTES, intent.target(), item);
      if (found.attributes().equals(step.attributes())) {
        complete(step, expected.withAttributes(found.attributes()), reader);
      }
    } else if (found.isPresent()
        && found.sameContent(intent.source())
        && !found.attributes().differsInOwner(intent.source().attributes())) {
      complete(new Step(Step.Kind.COPY, intent.target(), item), found, reader);
    } else if (!found.sameVersion(expected) && !expected.isUnbound()) {
      if (found.isAbsent() && intent.source().isAbsent()) {
        state.delete(path);
      } else {
        state.remove(path);
      }
    }
  }

  private void complete(Step step, Entry result, ContentHasher reader) throws IOException {
    // Without its stamp, a source that is cheap to read is hashed again, which restores its layout.
    boolean rehash = result.isFile() && pair.on(step.target().other()).isHashing();
    Entry source = rehash ? step.source().withoutStamp() : step.source();
    if (hasParentInBase(step.path())) {
      Entry agreed = withoutOwnChanges(step, result);
      if (result.attributes().hasOwner()) {
        agreed = result.withAttributes(source.attributes()); // A user may have changed them since.
      }
      state.put(
          step.path(),
          Entries.of(step.target(), agreed, source),
          reader.agreedContent(step.item().with(step.target(), result)));
    }
  }

  private boolean hasParentInBase(String path) throws IOException {
    String parent = TreePath.parent(path);
    return parent.isEmpty() || state.base(parent).local().isDirectory();
  }

  private static boolean changesOnlyAttributes(Intent intent) {
    return intent.source().sameContent(intent.expected());
  }

  private static boolean isSameInode(Entry found, Entry expected) {
    return found.isPresent() && found.type() == expected.type() && found.id() == expected.id();
  }
}
