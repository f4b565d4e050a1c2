package io.skerry.sync.namespace;

import io.skerry.client.FileStatus;
import io.skerry.client.SnapshotDiff.Change;
import io.skerry.client.SnapshotDiff.Kind;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.types.FileType;
import io.skerry.sync.internal.cluster.ClusterEndpoint;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.failover.ReplayLog;
import io.skerry.sync.internal.plan.PermissionChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// Applies a former primary's changes at the new one, comparing both with their common snapshot.
/// The new primary stays writable, so every change is conditional on what was compared.
///
/// A directory is renamed. A renamed file is stored under its new name and deleted under the old.
final class DivergenceMerge {
  private static final int CONCURRENT_CHANGES = 32;
  private static final int MAX_ATTEMPTS = 10;
  private static final int SET_ID = 06000;

  private final DivergenceRescue rescue;
  private final TreeView old;
  private final MergeAncestor oldBase;
  private final MergeAncestor base;
  private final TreeView primary;
  private final ClusterEndpoint target;
  private final DivergenceWriter writer;
  private final TreeChanges mine;
  private final ReplayLog replayed;
  private volatile TreeChanges theirs = TreeChanges.NONE;

  /// The paths of the snapshot whose entries the former primary has rewritten, moved or deleted.
  private final Set<String> superseded = new HashSet<>();

  /// The paths at the new primary that stand for a file of the former one.
  private final Set<String> stored = ConcurrentHashMap.newKeySet();

  private final Parallel parallel = new Parallel(CONCURRENT_CHANGES);

  DivergenceMerge(
      DivergenceRescue rescue, TreeChanges mine, MergeAncestor oldBase, MergeAncestor base) {
    this.rescue = rescue;
    this.old = rescue.old();
    this.target = rescue.target();
    this.writer = rescue.writer();
    this.mine = mine;
    this.oldBase = oldBase;
    this.base = base;
    this.primary = base.live();
    this.replayed = new ReplayLog(target::annotation);
    for (Change change : mine.list()) {
      removedPath(change).ifPresent(superseded::add);
      if (DivergenceRescue.needsSaving(change)) {
        mine.earlier(change.path()).ifPresent(superseded::add);
      }
    }
  }

  private static Optional<String> removedPath(Change change) {
    return change.kind() == Kind.DELETED
        ? Optional.of(change.path())
        : change.from().filter(_ -> DivergenceRescue.needsSaving(change));
  }

  void run(String common) throws IOException {
    theirs = TreeChanges.read(primary, common, Optional.empty());
    renameDirectories(common);
    rescue.followRenames(mine, theirs);
    parallel.forEach(
        select(it -> it.kind() == Kind.MODIFIED && !it.dataChanged()), this::setAttributes);
    List<Change> removals = select(it -> removedPath(it).isPresent());
    Set<String> reused = new HashSet<>();
    for (Change change : select(it -> it.kind() != Kind.DELETED)) {
      Optional<String> before =
          mine.earlier(TreePath.parent(change.path()))
              .map(it -> TreePath.child(it, TreePath.name(change.path())));
      if (before.filter(superseded::contains).isPresent()
          && oldBase
              .tree()
              .find(before.get())
              .filter(it -> it.isDirectory() != (change.type() == FileType.DIRECTORY))
              .isPresent()) {
        reused.add(before.get());
      }
    }
    // Other removals come last, so that a failure leaves a renamed file under its old name.
    Predicate<Change> early = it -> TreePath.isWithinAny(removedPath(it).orElseThrow(), reused);
    remove(removals.stream().filter(early).toList());
    parallel.forEach(
        select(DivergenceRescue::needsSaving).stream().map(Change::path).distinct().toList(),
        path -> rescue.attempt(path, () -> save(path)));
    for (Change change : select(DivergenceMerge::addsEntryWithoutData)) {
      createEmpty(change);
    }
    rescue.requireNoFailures();
    parallel.forEach(
        select(it -> it.kind() == Kind.RENAMED || (it.kind() == Kind.MODIFIED && it.dataChanged())),
        this::restrictBothWays);
    remove(removals.stream().filter(early.negate()).toList());
  }

  private static boolean addsEntryWithoutData(Change change) {
    return change.type() == FileType.DIRECTORY
        ? change.kind() == Kind.CREATED
        : DivergenceRescue.isNewContent(change) && !DivergenceRescue.needsSaving(change);
  }

  private List<Change> select(Predicate<Change> test) {
    return mine.list().stream().filter(test).sorted(Comparator.comparing(Change::path)).toList();
  }

  /// Repeats while that makes progress, because one rename can free the name for another.
  private void renameDirectories(String common) throws IOException {
    List<Change> left =
        new ArrayList<>(select(it -> it.kind() == Kind.RENAMED && it.type() == FileType.DIRECTORY));
    for (int before = -1; before != left.size(); ) {
      before = left.size();
      for (Change change : List.copyOf(left)) {
        if (rename(change, common)) {
          left.remove(change);
        }
      }
    }
    left.forEach(rescue::notApplied);
  }

  private boolean rename(Change change, String common) throws IOException {
    String earlier = change.from().orElseThrow();
    Optional<String> from = theirs.later(earlier);
    if (from.isEmpty()) {
      return false;
    }
    rescue.followRenames(mine, theirs);
    String to = rescue.place(change.path());
    boolean beside = TreePath.parent(from.get()).equals(TreePath.parent(to));
    Entry entry = target.stat(from.get());
    if (from.get().equals(to) || (entry.isAbsent() && target.stat(to).isDirectory())) {
      return true;
    }
    // Another directory may admit other users to what was written here since.
    boolean safe =
        entry.isDirectory()
            && TreePath.name(from.get()).equals(TreePath.name(earlier))
            && (beside || !theirs.hasChangesWithin(from.get()))
            && !TreePath.isWithin(to, from.get());
    if (!safe || !writer.tryApply(from.get(), entry, new Operation.Move(to))) {
      return false;
    }
    theirs = TreeChanges.read(primary, common, Optional.empty());
    return true;
  }

  private void setAttributes(Change change) throws IOException {
    Optional<String> earlier = mine.earlier(change.path());
    Optional<FileStatus> before =
        earlier.isEmpty() ? Optional.empty() : oldBase.tree().find(earlier.get());
    FileStatus status = old.stat(change.path());
    if (before.isEmpty() || (!status.isDirectory() && superseded.contains(earlier.get()))) {
      return;
    }
    Attributes was = oldBase.tree().attributes(before.get());
    Attributes wanted = old.attributes(status);
    if (wanted.equals(was)) {
      return;
    }
    Optional<String> path = theirs.laterName(earlier.get());
    Entry entry = path.isEmpty() ? Entry.ABSENT : target.stat(path.get());
    if (!entry.isAbsent()
        && sameMetadata(entry.attributes(), wanted)
        && theirs.hasChangesWithin(path.get())) {
      return;
    }
    var permissions = new PermissionChange(was, wanted);
    boolean applied = false;
    if (!entry.isAbsent() && entry.isDirectory() == status.isDirectory()) {
      // Permissions that the former primary granted do not extend to what was written here since.
      if (sameMetadata(entry.attributes(), was)
          && (permissions.grantsNothing() || !theirs.hasChangesWithin(path.get()))) {
        Attributes changed = entry.attributes().withChanges(was, wanted);
        applied = writer.tryApply(path.get(), entry, new Operation.SetAttributes(changed));
      }
      applied = applied || (restrict(path.get(), permissions) && onlyRestricts(was, wanted));
    }
    if (!applied) {
      rescue.notApplied(change);
    }
  }

  /// Gives what the new primary has of a rewritten or renamed entry the restrictions of both sides.
  private void restrictBothWays(Change change) throws IOException {
    Optional<String> earlier = change.from().or(() -> mine.earlier(change.path()));
    Optional<FileStatus> before =
        earlier.isEmpty() ? Optional.empty() : oldBase.tree().find(earlier.get());
    Optional<String> path = earlier.flatMap(theirs::laterName);
    Entry entry = path.isEmpty() ? Entry.ABSENT : target.stat(path.get());
    if (before.isEmpty() || entry.isAbsent() || entry.isDirectory() != before.get().isDirectory()) {
      return;
    }
    Attributes was = oldBase.tree().attributes(before.get());
    boolean moved = change.kind() == Kind.RENAMED && DivergenceRescue.needsSaving(change);
    if (moved && stored.contains(path.get())) {
      return; // Another file has taken the name.
    }
    var own = new PermissionChange(was, old.attributes(old.stat(change.path())));
    var other = new PermissionChange(was, entry.attributes());
    if (!restrict(path.get(), own) || (moved && !restrict(rescue.place(change.path()), other))) {
      rescue.notApplied(change);
    }
  }

  /// Returns false if the entry has no permissions that can be set, or keeps changing.
  private boolean restrict(String path, PermissionChange permissions) throws IOException {
    if (!permissions.after().differsInAccess(permissions.before())) {
      return true;
    }
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      Entry entry = target.stat(path);
      if (entry.type() != Entry.Type.FILE && !entry.isDirectory()) {
        return entry.isAbsent();
      }
      Attributes next = permissions.restrict(entry.attributes());
      if (next.equals(entry.attributes())
          || writer.tryApply(path, entry, new Operation.SetAttributes(next))) {
        return true;
      }
    }
    return false;
  }

  private static boolean onlyRestricts(Attributes before, Attributes after) {
    return after.hasOwner()
        && new PermissionChange(before, after).grantsNothing()
        && before.metadata().xattrs().equals(after.metadata().xattrs());
  }

  private static boolean sameMetadata(Attributes one, Attributes other) {
    return one.withMtime(0).equals(other.withMtime(0));
  }

  private void save(String path) throws IOException {
    FileStatus file = old.stat(path);
    if (isReplayed(path, file)) {
      stored.add(path);
      return;
    }
    String place = rescue.place(path);
    stored.add(place);
    Entry entry = target.stat(place);
    Optional<FileStatus> found = primary.find(place);
    if (found.isPresent() && old.hasSameData(file, primary, found.get())) {
      adoptAttributes(path, file, place, entry);
      return;
    } else if (base.hasSeen(place, old, file)) {
      return;
    }
    Optional<Attributes> attributes =
        found.isPresent() ? replacement(path, file, place, found.get()) : creation(path, file);
    try {
      if (attributes.isPresent() && entry.isAbsent() == found.isEmpty()) {
        writer.write(place, entry, file, attributes.get());
        return;
      }
    } catch (StaleEntryException e) {
      // A user has just changed it.
    }
    boolean restricted =
        file.isRegular()
            && found.filter(it -> it.isRegular() && it.isPrivate()).isPresent()
            && ancestor(path).isPresent();
    rescue.saveCopy(path, file, restricted);
  }

  /// Equal data is no conflict. If both sides have set attributes, the narrower ones prevail.
  private void adoptAttributes(String path, FileStatus file, String place, Entry entry)
      throws IOException {
    Attributes wanted = old.attributes(file);
    Optional<FileStatus> before = ancestor(path);
    Attributes was =
        before.isPresent()
            ? oldBase.tree().attributes(before.get())
            : rescue.attributes(path, file);
    boolean untouched = sameMetadata(entry.attributes(), was);
    if (sameMetadata(entry.attributes(), wanted)
        || (before.isPresent() ? sameMetadata(was, wanted) : untouched)) {
      return;
    }
    if (untouched && writer.tryApply(place, entry, new Operation.SetAttributes(wanted))) {
      return;
    }
    var permissions = new PermissionChange(before.isPresent() ? was : entry.attributes(), wanted);
    if (!restrict(place, permissions)
        || !onlyRestricts(was, wanted)
        || !onlyRestricts(wanted, target.stat(place).attributes())) {
      rescue.notApplied(Kind.MODIFIED, path, file);
    }
  }

  /// Returns the file that had a name of the former primary in the snapshot.
  private Optional<FileStatus> ancestor(String path) throws IOException {
    Optional<String> earlier = mine.earlier(path);
    return earlier.isEmpty()
        ? Optional.empty()
        : oldBase.tree().find(earlier.get()).filter(it -> !it.isDirectory());
  }

  /// Returns whether a synchronized folder has brought this version of the former primary's entry
  /// to the new one since the failover, whatever has become of it there.
  private boolean isReplayed(String path, FileStatus status) throws IOException {
    long since = base.taken().toEpochMilli();
    return replayed.contains(path, ClusterEndpoint.entry(status), failover -> failover >= since);
  }

  /// Returns empty if the file had this name in the snapshot, so that the new primary removed it.
  private Optional<Attributes> creation(String path, FileStatus file) throws IOException {
    return ancestor(path).isPresent()
        ? Optional.empty()
        : Optional.of(rescue.attributes(path, file));
  }

  /// Returns the attributes with which a file may replace what is in its place; empty in a
  /// conflict.
  private Optional<Attributes> replacement(
      String path, FileStatus file, String place, FileStatus found) throws IOException {
    if (found.isDirectory()) {
      return Optional.empty();
    }
    Optional<String> earlier = theirs.earlier(place).filter(superseded::contains);
    Optional<FileStatus> before =
        earlier.isEmpty() ? Optional.empty() : base.tree().find(earlier.get());
    if (!(before.isPresent() && isUnchanged(before.get(), found))
        && !isReplayed(place, found)
        && !oldBase.hasSeen(path, primary, found)) {
      return Optional.empty();
    }
    Attributes wanted = old.attributes(file);
    Attributes current = primary.attributes(found);
    if (before.isEmpty()) {
      return Optional.of(wanted).filter(it -> !it.differsInAccess(current));
    }
    Attributes was = base.tree().attributes(before.get());
    if (sameMetadata(current, was) || sameMetadata(current, wanted)) {
      return Optional.of(wanted);
    }
    if (current.differsInOwner(was) || (current.mode() & ~was.mode() & SET_ID) != 0) {
      return Optional.empty();
    }
    return Optional.of(
        sameMetadata(wanted, was)
            ? current.withMtime(wanted.mtime())
            : new PermissionChange(was, current).restrict(rescue.attributes(path, file)));
  }

  /// A failover may have restored the file from the snapshot, under a new ID.
  private boolean isUnchanged(FileStatus before, FileStatus now) throws IOException {
    return before.versionId().equals(now.versionId())
        || (before.mtime().equals(now.mtime()) && base.tree().hasSameData(before, primary, now));
  }

  private void createEmpty(Change change) throws IOException {
    if (change.type() != FileType.DIRECTORY) {
      rescue.notApplied(change);
    } else if (isReplayed(change.path(), old.stat(change.path()))) {
      stored.add(change.path());
    } else if (target.stat(rescue.place(change.path())).isAbsent()) {
      rescue.attempt(change.path(), () -> rescue.directory(change.path()));
    } else {
      stored.add(rescue.place(change.path()));
    }
  }

  private void remove(List<Change> changes) throws IOException {
    parallel.forEach(
        changes.stream().filter(it -> it.type() != FileType.DIRECTORY).toList(), this::remove);
    List<Change> directories =
        new ArrayList<>(changes.stream().filter(it -> it.type() == FileType.DIRECTORY).toList());
    Collections.reverse(directories);
    for (Change change : directories) {
      remove(change);
    }
  }

  private void remove(Change change) throws IOException {
    String earlier = removedPath(change).orElseThrow();
    Optional<String> path =
        theirs.later(earlier).filter(it -> !stored.contains(it) && !rescue.isDestination(it));
    Entry entry = path.isEmpty() ? Entry.ABSENT : target.stat(path.get());
    Optional<FileStatus> found = entry.isAbsent() ? Optional.empty() : primary.find(path.get());
    if (found.isEmpty()) {
      return;
    }
    // The replica lacks a file that could not be decrypted.
    Optional<FileStatus> before = base.tree().find(earlier);
    boolean unchanged =
        before.filter(FileStatus::isDirectory).isPresent()
            ? found.get().isDirectory()
            : (before.isPresent() && isUnchanged(before.get(), found.get()))
                || isReplayed(path.get(), found.get())
                || oldBase.hasSeen(mine.later(earlier).orElse(earlier), primary, found.get());
    if (!unchanged || !writer.tryApply(path.get(), entry, new Operation.Delete())) {
      rescue.notApplied(change);
    }
  }
}
