package io.skerry.sync.internal.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.sync.Conflict;
import io.skerry.sync.ConflictPolicy;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.access.AccessResolver;
import io.skerry.sync.internal.engine.access.Derivations;
import io.skerry.sync.internal.engine.pair.ConflictRegistry;
import io.skerry.sync.internal.engine.pair.ContentHasher;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.plan.AttributeMerge;
import io.skerry.sync.internal.plan.ConflictName;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.Modes;
import io.skerry.sync.internal.plan.SharingMerge;
import io.skerry.sync.internal.plan.Step;
import io.skerry.sync.internal.plan.TextMerge;
import io.skerry.sync.internal.state.AgreedContent;
import io.skerry.sync.internal.state.Intent;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Handles the conflicts of one pass. The losing version is durable under another name before
/// anything replaces it.
final class ConflictResolver {
  private final PairContext pair;
  private final SyncState state;
  private final PassTracker tracker;
  private final ContentHasher reader;

  private final Derivations derivations;
  private final AccessResolver access;
  private final Map<String, String> reported;
  private final Map<String, String> decisions;
  private final Map<Conflict, Conflict.Choice> decidedCopies = new ConcurrentHashMap<>();

  ConflictResolver(
      PairContext pair,
      PassTracker tracker,
      ContentHasher reader,
      Derivations derivations,
      AccessResolver access)
      throws IOException {
    this.access = access;
    this.derivations = derivations;
    this.pair = pair;
    this.state = pair.state();
    this.tracker = tracker;
    this.reader = reader;
    reported = state.properties(ConflictRegistry.MANUAL);
    decisions = state.properties(ConflictRegistry.DECISIONS);
  }

  ConflictPolicy policy(Item item) {
    return decision(item)
        .map(choice ->
            switch (choice) {
              case LOCAL -> ConflictPolicy.LOCAL;
              case REMOTE -> ConflictPolicy.REMOTE;
              case BOTH -> ConflictPolicy.KEEP_BOTH;
            })
        .orElseGet(() -> pair.options().conflicts().apply(item.path()));
  }

  /// A decision lapses if the version that it discards has changed since it was reported.
  private Optional<Conflict.Choice> decision(Item item) {
    return Optional.ofNullable(decisions.get(item.path()))
        .map(Conflict.Choice::valueOf)
        .filter(choice ->
            choice == Conflict.Choice.BOTH
                || reported
                    .getOrDefault(item.path(), "")
                    .contains(
                        version(item, choice == Conflict.Choice.LOCAL ? Side.REMOTE : Side.LOCAL)));
  }

  private static String version(Item item, Side side) {
    Entry entry = item.on(side);
    return List.of(side, entry.id(), entry.stamp(), entry.size()).toString();
  }

  /// Records the versions of a conflict that is left to the user.
  void leaveToUser(Item item) throws IOException {
    String versions = version(item, Side.LOCAL) + version(item, Side.REMOTE);
    if (!versions.equals(reported.put(item.path(), versions))) {
      decisions.remove(item.path());
      state.update(() -> {
        state.removeProperty(ConflictRegistry.DECISIONS, item.path());
        state.setProperty(ConflictRegistry.MANUAL, item.path(), versions);
      });
    }
  }

  /// Handles a CONFLICT or MERGE step and returns the copy that must follow it, if any.
  Optional<Step> handle(Step step) throws IOException {
    try {
      return step.kind() == Step.Kind.MERGE && merge(step) ? Optional.empty() : keepLoser(step);
    } catch (IOException e) {
      tracker.fail(step.item(), e);
      return Optional.empty();
    }
  }

  String copyName(Step step, int attempt) {
    String device =
        step.target() == Side.LOCAL ? pair.options().localName() : pair.options().remoteName();
    return ConflictName.of(
        step.path(),
        device,
        Digest.of((version(step.item(), step.target()) + attempt).getBytes(UTF_8)));
  }

  private Optional<Step> keepLoser(Step step) throws IOException {
    Side side = step.target();
    Entry loser = step.expected();
    if (mustBecomePrivate(step)) {
      var restriction = new Operation.SetAttributes(SharingMerge.madePrivate(loser.attributes()));
      pair.apply(side, step.path(), loser, restriction);
      tracker.revisit(step.path());
      return Optional.empty();
    }
    // A file stays in place, so that the winner takes over its owner, ACL and history.
    boolean inPlace = loser.isFile() && step.source().isPresent() && !step.source().isDirectory();
    String copy;
    Entry existing;
    int attempt = 0;
    do {
      copy = copyName(step, attempt++);
      existing = pair.on(side).stat(copy);
    } while (existing.isPresent() && !(inPlace && isCopyOfLoser(step, copy, existing)));
    if (side == Side.LOCAL) {
      state.setProperty(ConflictRegistry.LOCAL_COPIES, copy, step.path());
    } else {
      state.update(() -> state.recordRemoteConflictCopy(step.path(), step.item().current()));
    }
    tracker.revisit(copy);
    if (side == Side.LOCAL) {
      derivations.followConflict(step.item(), copy);
    }
    if (!inPlace) {
      state.remove(step.path());
      pair.apply(side, step.path(), loser, new Operation.Move(copy));
      tracker.revisit(step.path());
    } else if (!existing.isPresent()) {
      pair.apply(side, step.path(), loser, new Operation.Duplicate(copy));
    }
    if (inPlace && side == Side.REMOTE) {
      tracker.remoteCopies().put(step.path(), copy);
    }
    Conflict conflict = new Conflict(step.path(), Optional.of(copy), side == Side.LOCAL);
    decision(step.item())
        .ifPresentOrElse(
            choice -> decidedCopies.put(conflict, choice), () -> tracker.conflict(conflict));
    return inPlace ? Optional.of(new Step(Step.Kind.COPY, side, step.item())) : Optional.empty();
  }

  /// Returns whether a mirror's other side has made the file private, which includes its copy.
  private static boolean mustBecomePrivate(Step step) {
    Attributes winner = step.source().attributes();
    return winner.hasOwner()
        && step.item().base().local().isFile()
        && step.source().isFile()
        && step.expected().isFile()
        && SharingMerge.isPrivate(winner)
        && !SharingMerge.isPrivate(step.expected().attributes());
  }

  /// Recognizes the copy that an interrupted attempt has made.
  private boolean isCopyOfLoser(Step step, String copy, Entry entry) throws IOException {
    return entry.isFile()
        && entry.size() == step.expected().size()
        && !entry.attributes().differsInAccess(SharingMerge.forCopy(step.expected().attributes()))
        && reader
            .hash(step.target(), copy, entry)
            .digest()
            .equals(reader.hash(step.target(), step.path(), step.expected()).digest());
  }

  /// Writes the merge locally and makes the remote version the base; the next round uploads it.
  private boolean merge(Step step) throws IOException {
    String path = step.path();
    Entry local = step.expected();
    Entry remote = step.source();
    if (!step.item().hasBase()
        || !local.isFile()
        || !remote.isFile()
        || access.isWithheld(step.item())
        || local.attributes().differsInAccess(remote.attributes())
        || isOpenedReplacement(step.item())
        || Math.max(local.size(), remote.size()) > TextMerge.MAX_BYTES) {
      return false;
    }
    Optional<byte[]> base = reader.ancestor(step.item());
    if (base.isEmpty()) {
      return false;
    }
    byte[] ours = ContentHasher.readAll(pair.local(), path, local);
    byte[] theirs = ContentHasher.readAll(pair.remote(), path, remote);
    tracker.transfer(Side.LOCAL, theirs.length);
    Optional<byte[]> merged = TextMerge.merge(base.get(), ours, theirs);
    if (merged.isEmpty()) {
      return false;
    }
    pair.local().retain(path, ours);
    pair.local().retain(path, theirs);
    Attributes attributes =
        AttributeMerge.withoutSetId(access.attributes(step))
            .withMtime(TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()));
    // Until the outcome is known, the old base no longer describes the local file's ancestor.
    state.putIntent(new Intent(path, Side.LOCAL, local, Entry.ABSENT));
    Entry written =
        pair.apply(Side.LOCAL, path, local, new Operation.Write(merged.get(), attributes)).entry();
    Digest digest = Chunker.split(theirs).fingerprint();
    Entry ancestor =
        Entry.file(written.id(), 0, theirs.length, step.agreedAttributes()).withoutStamp();
    state.update(() -> {
      state.removeIntent(path);
      state.put(
          path,
          new Entries(ancestor.withDigest(digest), remote.withDigest(digest)),
          AgreedContent.NONE.withText(Optional.of(theirs)));
    });
    tracker.changed(step);
    tracker.revisit(path);
    return true;
  }

  /// Returns whether the remote file is another one with more readers, who must not get the local
  /// lines.
  private static boolean isOpenedReplacement(Item item) {
    Entry before = item.base().remote();
    Entry now = item.on(Side.REMOTE);
    return before.id() != now.id()
        && Modes.restricts(now.attributes().mode(), before.attributes().mode());
  }

  /// Completes the user's decisions once the losing versions have reached the local side, which
  /// retains what it deletes. Returns the paths that need another round.
  Set<String> applyDecisions() throws IOException {
    Set<String> open = new HashSet<>();
    tracker.report().problems().forEach(problem -> open.add(problem.path()));
    Set<String> changed = new HashSet<>();
    for (Map.Entry<Conflict, Conflict.Choice> decided : decidedCopies.entrySet()) {
      Conflict conflict = decided.getKey();
      try {
        if (!open.contains(conflict.path())) {
          changed.addAll(new ConflictRegistry(pair).resolveCopy(conflict, decided.getValue()));
        }
      } catch (IOException e) {
        tracker.notice(pair.describe("", e));
        tracker.conflict(conflict);
      }
    }
    decidedCopies.clear();
    for (String path : List.copyOf(reported.keySet())) {
      if (!TreePath.isWithinAny(path, open)) {
        reported.remove(path);
        decisions.remove(path);
        state.removeProperty(ConflictRegistry.DECISIONS, path);
        state.removeProperty(ConflictRegistry.MANUAL, path);
      }
    }
    return changed;
  }
}
