package io.skerry.sync.engine;

import io.skerry.sync.endpoint.Digest;
import io.skerry.sync.endpoint.Entry;
import io.skerry.sync.endpoint.Outcome;
import io.skerry.sync.endpoint.StaleEntryException;
import io.skerry.sync.endpoint.TreePath;
import io.skerry.sync.plan.Entries;
import io.skerry.sync.plan.Item;
import io.skerry.sync.plan.Step;
import io.skerry.sync.state.AgreedContent;
import io.skerry.sync.state.Intent;
import io.skerry.sync.state.SyncState;
import java.io.IOException;
import java.util.List;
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
    state.update(
        () -> {
          for (Prepared change : changes) {
            Step step = change.step();
            if (step.kind() != Step.Kind.ATTRIBUTES) {
              Entry source =
                  step.kind() == Step.Kind.DELETE
                      ? Entry.ABSENT
                      : step.source().withDigest(change.digest());
              state.putIntent(new Intent(step.path(), step.target(), step.expected(), source));
            }
          }
        });
  }

  void finish(List<Prepared> changes, List<Outcome> outcomes) throws IOException {
    pair.flush();
    state.update(
        () -> {
          for (int i = 0; i < changes.size(); i++) {
            if (outcomes.get(i) instanceof Outcome.Applied applied) {
              advance(changes.get(i), applied);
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

  private void advance(Prepared change, Outcome.Applied applied) throws IOException {
    Step step = change.step();
    state.removeIntent(step.path());
    if (step.kind() == Step.Kind.DELETE) {
      state.remove(step.path());
      if (!step.source().isAbsent()) {
        tracker.revisit(step.path());
      }
      return;
    }
    Entry result = applied.entry();
    if (!step.attributes().equals(step.agreedAttributes())) {
      result =
          result.withAttributes(step.agreedAttributes()); // The target's own change travels next.
      tracker.revisit(step.path());
    }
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

  /// Determines the outcome of each stored intent from its target. If that is impossible, the path
  /// loses its base, so that neither side is overwritten or deleted.
  void recover(ContentReader reader) throws IOException {
    List<Intent> intents = state.intents();
    if (intents.isEmpty()) {
      return;
    }
    List<Entry> found =
        pair.workers().map(intents, PairContext.NETWORK_THREADS, intent -> inspect(intent, reader));
    pair.flush();
    state.update(
        () -> {
          for (int i = 0; i < intents.size(); i++) {
            settle(intents.get(i), found.get(i), reader);
          }
        });
  }

  private Entry inspect(Intent intent, ContentReader reader) throws IOException {
    try {
      Entry entry = pair.on(intent.target()).stat(intent.path());
      boolean comparable = entry.size() == intent.source().size();
      return entry.isFile() && comparable && !entry.sameVersion(intent.expected())
          ? entry.withDigest(reader.hash(intent.target(), intent.path(), entry).digest())
          : entry;
    } catch (IOException e) {
      return Entry.unknown(pair.describe(intent.path(), e));
    }
  }

  private void settle(Intent intent, Entry found, ContentReader reader) throws IOException {
    String path = intent.path();
    state.removeIntent(path);
    if (found.sameVersion(intent.expected())) {
      return;
    }
    String parent = TreePath.parent(path);
    if (found.isPresent()
        && found.sameContent(intent.source())
        && (parent.isEmpty() || state.base(parent).local().isDirectory())) {
      // Without its stamp, a source that is cheap to read is hashed again, which restores its
      // layout.
      Entry source =
          found.isFile() && pair.on(intent.target().other()).isHashing()
              ? intent.source().withoutStamp()
              : intent.source();
      Entries agreed = Entries.of(intent.target(), found, source);
      Item item =
          new Item(path, Entries.ABSENT, Entries.of(intent.target(), found, intent.source()));
      state.put(path, agreed, reader.agreedContent(item));
    } else {
      state.remove(path);
    }
  }
}
