package io.skerry.sync.internal.engine.failover;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.access.Restrictions;
import io.skerry.sync.internal.engine.pair.ContentHasher;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.engine.scan.Selection;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import io.skerry.sync.internal.state.AgreedContent;
import io.skerry.sync.internal.state.Database;
import io.skerry.sync.internal.state.LostChange;
import io.skerry.sync.internal.state.LostChange.Ancestor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Corrects the base after the remote side has moved to a mirror or was rolled back, so that the
/// ordinary planner does the rest. A rollback counts as a failover here, and the restored cluster
/// as the new primary.
///
/// An [unbound][Entry#unbound] entry takes the ID and stamp of the entry that resembles it. If a
/// failover has lost a change, the base returns to the version that the new primary has, which
/// makes the change a local one. If the new primary has a version that this device does not know,
/// the path loses its base, so that both are kept.
public final class Rebinder {
  /// Files with a [coarse time][Entry#hasCoarseTime] are compared by content up to this size.
  private static final long MAX_COMPARED_BYTES = 1 << 20;

  /// Differs from the digest of any content.
  private static final Digest UNSEEN = new Digest(0, 0, 0, 0);

  private final PairContext pair;
  private final PassTracker tracker;
  private final ContentHasher reader;
  private final Restrictions restrictions;
  private final ReplayLog log;
  private final Map<String, LostChange> lost;
  private final Map<Long, LostChange> heldByLocalId = new HashMap<>();

  /// The paths whose change the new primary has, or has replaced.
  private final Set<String> arrived = ConcurrentHashMap.newKeySet();

  /// The paths whose change this pass has found to be missing.
  private final Set<String> missing = ConcurrentHashMap.newKeySet();

  public Rebinder(
      PairContext pair, PassTracker tracker, ContentHasher reader, Restrictions restrictions)
      throws IOException {
    this.pair = pair;
    this.restrictions = restrictions;
    this.tracker = tracker;
    this.reader = reader;
    log = new ReplayLog(this::annotation);
    lost = pair.state().lostChanges();
    for (LostChange change : lost.values()) {
      Entry local = change.held().local();
      if (!local.isDirectory() && local.id() != 0) {
        heldByLocalId.put(local.id(), change);
      }
    }
  }

  private byte[] annotation(String directory) throws IOException {
    try {
      return pair.remote().relocatable().orElseThrow().annotation(directory);
    } catch (IOException e) {
      pair.describe(directory, e);
      return new byte[0];
    }
  }

  public boolean hasLostChanges() {
    return !lost.isEmpty();
  }

  /// Returns the differences from the corrected base.
  ///
  /// @param beforeChanges runs before the base is stored, which happens only if `persistent`
  public ItemTree rebind(ItemTree tree, boolean persistent, Database.Work beforeChanges)
      throws IOException {
    if (lost.isEmpty() && tree.all().stream().noneMatch(it -> it.base().remote().isUnbound())) {
      return tree;
    }
    boolean announced = !missing.isEmpty();
    Map<String, Item> items = new TreeMap<>();
    for (Item item :
        pair.parallel().map(List.copyOf(tree.all()), PairContext.NETWORK_THREADS, this::rebind)) {
      Item parent = items.get(TreePath.parent(item.path()));
      boolean orphan = parent != null && !parent.base().local().isDirectory();
      items.put(item.path(), orphan ? new Item(item.path(), Entries.ABSENT, item.current()) : item);
    }
    RenameMatcher.bind(items);
    keepRenamedBack(items);
    if (persistent) {
      beforeChanges.run();
      pair.state().update(() -> store(tree, items));
    }
    lost.keySet().removeAll(arrived);
    arrived.clear();
    if (!announced && !missing.isEmpty()) {
      tracker.notice(
          "the cluster has lost changes to "
              + missing.size()
              + " of the paths; they count as local changes again");
    }
    return withoutUnchanged(items);
  }

  /// Drops a lost deletion if the cluster has also removed the name to which it belonged as one
  /// half of a rename. A user has renamed the entry back, and both deletions together would lose
  /// it.
  private void keepRenamedBack(Map<String, Item> items) {
    for (LostChange deletion : lost.values()) {
      Item old = items.get(deletion.path());
      LostChange target = heldByLocalId.get(deletion.versions().get(0).local().id());
      Item renamed = target == null ? null : items.get(target.path());
      if (old != null
          && renamed != null
          && old.on(Side.LOCAL).isAbsent()
          && old.on(Side.REMOTE).isPresent()
          && renamed.on(Side.REMOTE).isAbsent()
          && renamed.hasBase()) {
        items.put(old.path(), new Item(old.path(), Entries.ABSENT, old.current()));
        arrived.add(old.path());
      }
    }
  }

  private void store(ItemTree scanned, Map<String, Item> items) throws IOException {
    for (Item before : scanned.all()) {
      String path = before.path();
      Entries base = items.getOrDefault(path, before).base();
      if (!base.equals(before.base())) {
        boolean same = base.local().sameContent(before.base().local());
        pair.state().correct(path, base, same ? pair.state().content(path) : AgreedContent.NONE);
      }
    }
    for (String path : arrived) {
      pair.state().removeLostChange(path);
    }
  }

  private static ItemTree withoutUnchanged(Map<String, Item> items) {
    Set<String> needed = new HashSet<>();
    for (Item item : items.values()) {
      if (!item.on(Side.LOCAL).matches(item.base().local())
          || !item.on(Side.REMOTE).matches(item.base().remote())) {
        TreePath.addWithAncestors(item.path(), needed);
      }
    }
    return new ItemTree(items.values().stream().filter(it -> needed.contains(it.path())).toList());
  }

  private Item rebind(Item item) throws IOException {
    Entry remote = item.on(Side.REMOTE);
    LostChange change = lost.get(item.path());
    if (remote.isUnbound() // It was not scanned.
        || !(remote.isPresent() || remote.isAbsent())
        || (change == null && !item.base().remote().isUnbound())) {
      return item;
    }
    try {
      if (change != null && isExposed(item, change.held().remote(), remote)) {
        tracker.notice(item.path() + ": the cluster has lost its restricted ACL; set it again");
      }
      Entry found = withDigest(item, change == null ? List.of(item.base()) : change.versions());
      Entries base =
          change == null
              ? bind(item.base(), found)
              : keepLocalEdit(item, base(change, item.base(), found));
      return new Item(item.path(), base, item.current().with(Side.REMOTE, found));
    } catch (IOException e) {
      return item.with(Side.REMOTE, tracker.unreadable(item.path(), e));
    }
  }

  /// A local edit that has restored the content that a failover brought back must remain an edit.
  /// Otherwise, if this pass is interrupted, another device could repeat its lost deletion or
  /// replacement of that content.
  private Entries keepLocalEdit(Item item, Entries corrected) throws IOException {
    Entry local = item.on(Side.LOCAL);
    Entry ancestor = corrected.local();
    boolean restored =
        local.isFile()
            && ancestor.isFile()
            && local.size() == ancestor.size()
            && !local.sameVersion(item.base().local())
            && !ancestor.sameContent(item.base().local())
            && reader.hash(Side.LOCAL, item.path(), local).digest().equals(ancestor.digest());
    return restored
        ? corrected.with(Side.LOCAL, ancestor.withoutStamp().withDigest(UNSEEN))
        : corrected;
  }

  /// A mode is applied again, but a folder does not synchronize ACLs.
  private boolean isExposed(Item item, Entry held, Entry found) throws IOException {
    return held.isPresent()
        && found.isPresent()
        && hasMode(held, found)
        && held.attributes().hasAcl()
        && restrictions.isLost(item);
  }

  /// Hashes the remote file unless its size and time tell which of the versions it is, if any.
  private Entry withDigest(Item item, List<Entries> versions) throws IOException {
    Entry found = item.on(Side.REMOTE);
    List<Entry> candidates =
        versions.stream()
            .map(Entries::remote)
            .filter(it -> it.isFile() && found.isFile() && it.size() == found.size())
            .toList();
    if (candidates.isEmpty() || found.sameVersion(item.base().remote())) {
      return found;
    }
    long contents =
        candidates.stream().filter(found::resembles).map(Entry::digest).distinct().count();
    boolean coarse = found.hasCoarseTime() && found.size() <= MAX_COMPARED_BYTES;
    // Only the owner can set the time, so another device may have uploaded a version without it.
    boolean doubtful = contents == 0 ? lost.containsKey(item.path()) : contents > 1 || coarse;
    return doubtful
        ? found.withDigest(reader.hash(Side.REMOTE, item.path(), found).digest())
        : found;
  }

  private static boolean isVersion(Entry found, Entries version) {
    return found.digest() == null
        ? found.resembles(version.remote())
        : found.sameContent(version.remote());
  }

  /// Keeps the attributes of the base, so that a remote change of them is noticed.
  private static Entries bind(Entries base, Entry found) {
    return found.isPresent() && isVersion(found, base) ? RenameMatcher.bound(base, found) : base;
  }

  /// Returns the base for a path that has changed since the recovery point.
  private Entries base(LostChange change, Entries base, Entry found) throws IOException {
    Entries held = change.held();
    Optional<Entries> known = knownVersion(change, found);
    if (!base.remote().isUnbound() && (base.remote().isPresent() || held.remote().isPresent())) {
      // Once a device has applied or superseded the held version, an older one is a later return.
      boolean ended = log.contains(change);
      return rebase(held, base, found, known.filter(it -> !ended || it.equals(held)));
    }
    if (known.equals(Optional.of(held))) {
      if (!found.isFile() || found.attributes().mtime() >= held.remote().attributes().mtime()) {
        return bind(held, found);
      }
      // A user has returned to this content. Another device may yet repeat its earlier removal.
      missing.add(change.path());
      return new Entries(held.local().withoutStamp().withDigest(UNSEEN), found);
    }
    Entry recovered = atRecoveryPoint(change);
    if (hasArrived(change, recovered, known)) {
      // Others must learn that an undone deletion is settled, or they repeat it on a new entry.
      if (held.remote().isPresent() || change.ancestors().stream().allMatch(Ancestor::old)) {
        arrived.add(change.path());
      }
      return bind(held, found);
    }
    if (known.isEmpty() && recovered.resembles(held.remote()) && !hasReturned(change)) {
      return held; // Only a change of permissions was lost, and the entry has been replaced since.
    }
    missing.add(change.path());

    if (known.isPresent()) {
      return bind(known.get(), found);
    }
    if (held.remote().isAbsent()) {
      // If the entry was renamed, the new primary's edit follows it.
      Entries last = change.versions().get(0);
      return last.with(Side.REMOTE, last.remote().unbound());
    }
    return change.seenAfterRecoveryPoint()
            && found.isFile()
            && held.remote().isFile()
            && found.resembles(recovered)
        ? unseenAncestor(held, found)
        : Entries.ABSENT;
  }

  /// Revises a base that an earlier pass has corrected. Since then, another device may have applied
  /// an older change, or a user may have returned to the base's content, which gives it a new time.
  private static Entries rebase(Entries held, Entries base, Entry found, Optional<Entries> known) {
    Entry agreed = base.remote();
    if (known.isEmpty()
        && found.isFile()
        && agreed.isFile()
        && found.size() == agreed.size()
        && !found.resembles(agreed)
        && !agreed.sameContent(held.remote())) {
      return base.with(Side.REMOTE, agreed.withoutStamp().withDigest(UNSEEN));
    }
    return found.sameVersion(agreed) ? base : known.map(it -> bind(it, found)).orElse(base);
  }

  /// Returns the version of a change that the new primary has. An ancestor's content with another
  /// time counts only if a device has applied it again. Otherwise a user may have returned to that
  /// content, which is an edit that the held version must not replace.
  private Optional<Entries> knownVersion(LostChange change, Entry found) throws IOException {
    List<Entries> equal = new ArrayList<>();
    for (Entries version : change.versions()) {
      if (isVersion(found, version)
          && (version.equals(change.held())
              || found.resembles(version.remote())
              || log.wasApplied(change, version.remote()))) {
        equal.add(version);
      }
    }
    return equal.stream()
        .filter(it -> hasMode(it.remote(), found))
        .findFirst()
        .or(() -> equal.stream().findFirst());
  }

  private static boolean hasMode(Entry entry, Entry other) {
    return entry.attributes().mode() == other.attributes().mode();
  }

  /// Without the snapshot, returns the last version that is known to be no newer.
  private Entry atRecoveryPoint(LostChange change) throws IOException {
    Optional<Entry> stored =
        pair.remote().relocatable().orElseThrow().statSnapshot(change.failover(), change.path());
    return stored.orElseGet(() ->
        change.ancestors().stream()
            .filter(Ancestor::old)
            .map(it -> it.entries().remote())
            .reduce(Entry.ABSENT, (first, second) -> second));
  }

  /// Returns whether the recovery point has the change, or another device has applied it again.
  ///
  /// @param known the ancestor that the new primary has
  private boolean hasArrived(LostChange change, Entry recovered, Optional<Entries> known)
      throws IOException {
    Entry held = change.held().remote();
    // A version that was created and deleted after the recovery point is not in the snapshot
    // either.
    boolean inSnapshot =
        held.isAbsent()
            ? recovered.isAbsent()
                && (change.ancestors().stream()
                        .noneMatch(it -> !it.old() && known.equals(Optional.of(it.entries())))
                    || wasRenamedBeforeRecoveryPoint(change))
            : recovered.resembles(held) && hasMode(recovered, held);
    return !hasReturned(change) && (inSnapshot || log.contains(change));
  }

  /// Both ends of a rename must count as arrived, or a later rename back would delete both names.
  private boolean wasRenamedBeforeRecoveryPoint(LostChange deletion) throws IOException {
    Entry last = deletion.versions().get(0).local();
    LostChange target = heldByLocalId.get(last.id());
    return target != null
        && target.held().local().sameContent(last)
        && atRecoveryPoint(target).resembles(target.held().remote());
  }

  /// Returns whether the path had an entry like the held one, and then something else. A record of
  /// that entry may then refer to either time.
  private static boolean hasReturned(LostChange change) {
    Entry held = change.held().remote();
    return change.ancestors().stream()
        .dropWhile(it -> !it.entries().remote().resembles(held))
        .anyMatch(it -> it.deleted() || !it.entries().remote().sameContent(held));
  }

  /// Returns a base for a file that the held version has replaced before this device saw it.
  private static Entries unseenAncestor(Entries held, Entry found) {
    Entry local =
        hasMode(held.remote(), found)
            ? held.local()
            : held.local().withAttributes(found.attributes());
    Digest digest = found.digest() == null ? UNSEEN : found.digest();
    return new Entries(local.withoutStamp().withDigest(digest), found.withDigest(digest));
  }

  /// Ends the changes that the pass has settled, and tells the other devices.
  ///
  /// @param beforeChanges throws if the cluster has lost the work of this pass too
  public void finish(Database.Work beforeChanges) throws IOException {
    if (lost.isEmpty()) {
      return;
    }
    Set<String> open = tracker.problemPaths();
    List<LostChange> settled =
        lost.values().stream().filter(it -> !TreePath.isWithinAny(it.path(), open)).toList();
    List<LostChange> applied = new ArrayList<>();
    Selection selection = Selection.read(pair);
    for (LostChange change : settled) {
      if ((missing.contains(change.path())
              || hasReturned(change)
              || !change.ancestors().stream().allMatch(Ancestor::old))
          && isSelected(selection, change)) {
        applied.add(change);
      }
    }
    if (pair.options().direction().modifies(Side.REMOTE) && !applied.isEmpty()) {
      log.add(pair, applied, beforeChanges);
    }
    pair.state()
        .update(() -> {
          for (LostChange change : settled) {
            pair.state().removeLostChange(change.path());
          }
        });
  }

  private boolean isSelected(Selection selection, LostChange change) throws IOException {
    try {
      return !selection.excludes(change.path(), change.versions().get(0).local());
    } catch (IOException e) {
      pair.describe(change.path(), e);
      return false;
    }
  }
}
