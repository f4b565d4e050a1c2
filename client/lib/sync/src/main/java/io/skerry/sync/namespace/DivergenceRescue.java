package io.skerry.sync.namespace;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.FileStatus;
import io.skerry.client.SnapshotDiff;
import io.skerry.proto.parallel.ForkGroup;
import io.skerry.proto.types.FileType;
import io.skerry.sync.OfflineException;
import io.skerry.sync.internal.cluster.ClusterEndpoint;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.plan.AttributeMerge;
import io.skerry.sync.internal.plan.ConflictName;
import io.skerry.sync.internal.plan.PermissionChange;
import io.skerry.sync.internal.plan.SharingMerge;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// Brings what only a former primary wrote to the new primary, before a failback overwrites it.
/// [DivergenceMerge] applies the changes that do not conflict. Other files become conflict copies,
/// as do all if the sides have no common snapshot.
///
/// A copy keeps its owner, permissions and extended attributes, and missing directories are created
/// with theirs. They follow what the new primary has since granted or withdrawn in their directory.
/// If a directory has become something else, or was replaced by one that admits more users, its
/// files go into a conflict copy of the directory.
public final class DivergenceRescue {
  /// Stands for the changes that a snapshot diff leaves out, in [Result#unapplied].
  private static final String TOO_LONG = "(paths of more than 16,384 characters)";

  private static final int OWNER = 0700;

  private final TreeView old;
  private final TreeView primary;
  private final ClusterEndpoint target;
  private final DivergenceWriter writer;
  private final String label;
  private final ForkGroup tasks = TreeWalks.newGroup();
  private final Map<String, String> copies = new ConcurrentHashMap<>();
  private final Map<String, String> failures = new ConcurrentHashMap<>();
  private final List<SnapshotDiff.Change> unapplied =
      Collections.synchronizedList(new ArrayList<>());

  /// The destination of each old directory. Guarded by this.
  private final Map<String, String> directories = new HashMap<>(Map.of("", ""));

  /// The values of `directories`. Guarded by this.
  private final Set<String> destinations = new HashSet<>();

  /// Finds an old directory in the common snapshot. Guarded by this.
  private Function<String, Optional<String>> origin = path -> Optional.empty();

  /// Finds an old directory at the new primary, if it is known to be there. Guarded by this.
  private Function<String, Optional<String>> counterpart = path -> Optional.empty();

  /// How the new primary has changed the permissions of each old directory that it also had in the
  /// common snapshot. Guarded by this.
  private final Map<String, Optional<PermissionChange>> changedPermissions = new HashMap<>();

  private volatile Optional<MergeAncestor> oldAncestor = Optional.empty();

  /// Whether the new root admits more users than the old one did.
  private volatile boolean widerRoot;

  /// What the former primary had changed.
  ///
  /// @param copies the conflict copy of each saved file or directory, including those of earlier
  ///   attempts; sorted, and relative to the namespace
  /// @param unapplied the deletions, renames, attribute changes, special files and files that
  ///   cannot be decrypted, which were left out
  public record Result(Map<String, String> copies, List<SnapshotDiff.Change> unapplied) {}

  private DivergenceRescue(TreeView old, TreeView primary, ClusterEndpoint target, String label) {
    this.old = old;
    this.primary = primary;
    this.target = target;
    this.writer = new DivergenceWriter(old, target);
    this.label = label;
  }

  /// Brings over the changes between two snapshots. Idempotent. An interrupt cancels it.
  ///
  /// @param common the last snapshot of `old` that the new primary received; empty if there is
  ///   none, in which case all files are examined
  /// @param last a snapshot of the final state of `old`
  /// @param label names the former primary in conflict copies
  /// @throws IOException if anything could not be saved, after saving the rest
  public static Result run(
      MirrorSide old, String common, String last, MirrorSide primary, String label)
      throws IOException {
    try (ClusterEndpoint target =
        ClusterEndpoint.exact(
                primary.client(),
                "/" + primary.namespace(),
                primary.accounts(),
                ClusterEndpoint.MergeInputs.REFUSED)
            .ofAnyDepth()) {
      var rescue =
          new DivergenceRescue(
              TreeView.of(old, Optional.of(last)), TreeView.live(primary), target, label);
      TreeWalks.run(
          rescue.tasks,
          () ->
              rescue.saveChanges(
                  common,
                  last,
                  MergeAncestor.find(old, common),
                  MergeAncestor.find(primary, common)));
      return rescue.result();
    }
  }

  private void saveChanges(
      String common, String last, Optional<MergeAncestor> oldBase, Optional<MergeAncestor> base)
      throws IOException {
    oldAncestor = base.isPresent() ? oldBase : Optional.empty();
    Attributes root = primary.attributes(primary.stat(""));
    widerRoot = admitsMore(root, old.attributes(old.stat(""))) && !isDecidedHere("", root);
    if (oldBase.isEmpty()) {
      saveTree("", old.stat(""));
      return;
    }
    TreeChanges changes = TreeChanges.read(old, common, Optional.of(last));
    if (changes.isIncomplete()) {
      notApplied(SnapshotDiff.Kind.MODIFIED, TOO_LONG, old.stat(""));
    }
    if (base.isPresent()) {
      new DivergenceMerge(this, changes, oldBase.get(), base.get()).run(common);
      return;
    }
    Set<String> saved = new HashSet<>();
    for (SnapshotDiff.Change change : changes.list()) {
      if (needsSaving(change)) {
        if (saved.add(change.path())) {
          tasks.fork(() -> save(change.path()));
        }
      } else if (change.type() != FileType.DIRECTORY
          || change.kind() != SnapshotDiff.Kind.MODIFIED) {
        notApplied(change);
      }
    }
  }

  /// An atomic save can write its temporary file before the snapshot and rename it afterward.
  static boolean isNewContent(SnapshotDiff.Change change) {
    return change.dataChanged()
        || change.kind() == SnapshotDiff.Kind.CREATED
        || change.kind() == SnapshotDiff.Kind.RENAMED;
  }

  static boolean needsSaving(SnapshotDiff.Change change) {
    return hasData(change.type()) && isNewContent(change);
  }

  TreeView old() {
    return old;
  }

  ClusterEndpoint target() {
    return target;
  }

  DivergenceWriter writer() {
    return writer;
  }

  void notApplied(SnapshotDiff.Change change) {
    unapplied.add(change);
  }

  void notApplied(SnapshotDiff.Kind kind, String path, FileStatus status) {
    notApplied(new SnapshotDiff.Change(kind, status.type(), path, Optional.empty(), false));
  }

  private static boolean hasData(FileType type) {
    return type == FileType.REGULAR || type == FileType.SYMBOLIC_LINK;
  }

  private void saveTree(String path, FileStatus status) throws IOException {
    if (status.isDirectory()) {
      for (FileStatus entry : old.list(status)) {
        tasks.fork(() -> saveTree(TreePath.child(path, entry.name()), entry));
      }
    } else {
      save(path);
    }
  }

  void requireNoFailures() throws IOException {
    if (!failures.isEmpty()) {
      String path = Collections.min(failures.keySet());
      throw new IOException(
          "cannot save %d of the files that only the former primary has; %s: %s"
              .formatted(failures.size(), path, failures.get(path)));
    }
  }

  private synchronized Result result() throws IOException {
    requireNoFailures();
    unapplied.removeIf(change ->
        change.kind() == SnapshotDiff.Kind.CREATED && directories.containsKey(change.path()));
    unapplied.sort(
        Comparator.comparing(SnapshotDiff.Change::path).thenComparing(SnapshotDiff.Change::kind));
    return new Result(new TreeMap<>(copies), unapplied);
  }

  private void save(String path) throws IOException {
    attempt(
        path,
        () -> {
          FileStatus file = old.stat(path);
          Optional<FileStatus> found = primary.find(path);
          if (found.isPresent() && old.hasSameData(file, primary, found.get())) {
            if (old.attributes(file).differsInAccess(primary.attributes(found.get()))
                && attributes(path, file).differsInAccess(primary.attributes(found.get()))) {
              notApplied(SnapshotDiff.Kind.MODIFIED, path, file);
            }
          } else if (hasData(file.type())) {
            saveCopy(path, file, /* restricted= */ false);
          } else {
            notApplied(SnapshotDiff.Kind.CREATED, path, file);
          }
        });
  }

  /// Stores a conflict copy, unless an earlier attempt has. Anybody may have taken its name.
  ///
  /// @param restricted whether the new primary has made the contested file private
  void saveCopy(String path, FileStatus file, boolean restricted) throws IOException {
    String beside = place(path);
    for (int attempt = 0; !copies.containsKey(path); attempt++) {
      String copy = conflictName(beside, path + file.versionId(), attempt);
      Optional<FileStatus> found = primary.find(copy);
      if (found.isEmpty()) {
        Attributes own = SharingMerge.forCopy(attributes(path, file));
        writer.write(copy, Entry.ABSENT, file, restricted ? SharingMerge.madePrivate(own) : own);
      }
      if (found.isEmpty() || isCopy(found.get(), file)) {
        copies.put(path, copy);
      }
    }
  }

  private boolean isCopy(FileStatus found, FileStatus file) throws IOException {
    return primary.accounts().owner(found).equals(old.accounts().owner(file))
        && old.hasSameData(file, primary, found);
  }

  /// Records the failure of one path, so that the others are still saved.
  void attempt(String path, ForkGroup.Task task) throws IOException {
    try {
      task.run();
    } catch (OfflineException | InterruptedIOException e) {
      throw e;
    } catch (InvalidContentException e) {
      notApplied(SnapshotDiff.Kind.MODIFIED, path, old.stat(path));
    } catch (IOException e) {
      failures.put(path, TreeView.describe(e, old, primary));
    }
  }

  /// Returns where an old entry belongs at the new primary, and creates its directory if necessary.
  String place(String path) throws IOException {
    return TreePath.child(directory(TreePath.parent(path)), TreePath.name(path));
  }

  private String conflictName(String path, String unique, int attempt) {
    return ConflictName.of(path, label, Digest.of((unique + "/" + attempt).getBytes(UTF_8)));
  }

  /// Returns the attributes for an old entry that the new primary lacks. They follow the shares
  /// that were added or removed there. The root cannot have a conflict copy, so what it protected
  /// becomes private to its owner.
  Attributes attributes(String path, FileStatus status) throws IOException {
    Attributes attributes = old.attributes(status);
    if (widerRoot && status.isRegular()) {
      return SharingMerge.madePrivate(attributes.withMode(attributes.mode() & OWNER));
    }
    for (String at = path; !at.isEmpty() && !status.isSymbolicLink(); ) {
      at = TreePath.parent(at);
      Optional<PermissionChange> change = permissionChange(at);
      if (change.isPresent()) {
        return change.get().inherit(attributes, status.isDirectory());
      }
    }
    return attributes;
  }

  /// Returns empty unless both sides have kept an old directory since the common snapshot.
  private synchronized Optional<PermissionChange> permissionChange(String path) throws IOException {
    Optional<PermissionChange> change = changedPermissions.get(path);
    if (change == null) {
      Optional<Attributes> was = earlierAttributes(path);
      Optional<String> place = counterpart.apply(path);
      Entry found = was.isEmpty() || place.isEmpty() ? Entry.ABSENT : target.stat(place.get());
      change =
          was.filter(it -> found.isDirectory())
              .map(it -> new PermissionChange(it, found.attributes()));
      changedPermissions.put(path, change);
    }
    return change;
  }

  private synchronized Optional<Attributes> earlierAttributes(String path) throws IOException {
    Optional<String> earlier = path.isEmpty() ? Optional.of(path) : origin.apply(path);
    if (oldAncestor.isEmpty() || earlier.isEmpty()) {
      return Optional.empty();
    }
    TreeView tree = oldAncestor.get().tree();
    Optional<FileStatus> found = tree.find(earlier.get()).filter(FileStatus::isDirectory);
    return found.isEmpty() ? Optional.empty() : Optional.of(tree.attributes(found.get()));
  }

  /// Returns whether the new primary's permissions of a directory also hold for what the former one
  /// wrote in it: its owner is the same, and the former primary has taken no permission away.
  private boolean isDecidedHere(String path, Attributes current) throws IOException {
    Optional<Attributes> was = earlierAttributes(path);
    return was.isPresent()
        && !current.differsInOwner(was.get())
        && new PermissionChange(old.attributes(old.stat(path)), was.get()).grantsNothing();
  }

  /// Forgets where the old directories belong, because some have been renamed.
  synchronized void followRenames(TreeChanges mine, TreeChanges theirs) {
    origin = mine::earlier;
    counterpart = path -> mine.earlier(path).flatMap(theirs::later);
    changedPermissions.clear();
    directories.keySet().removeIf(path -> !path.isEmpty());
    destinations.clear();
  }

  synchronized boolean isDestination(String path) {
    return destinations.contains(path);
  }

  /// Returns the directory for the entries of an old one, creating it if necessary.
  synchronized String directory(String path) throws IOException {
    Deque<String> unknown = new ArrayDeque<>();
    for (String at = path; !directories.containsKey(at); at = TreePath.parent(at)) {
      unknown.push(at);
    }
    for (String each : unknown) {
      String destination = chooseDirectory(each);
      directories.put(each, destination);
      destinations.add(destination);
    }
    return Objects.requireNonNull(directories.get(path));
  }

  private String chooseDirectory(String path) throws IOException {
    String place = place(path);
    // Under another parent, it might admit other users.
    String original =
        counterpart
            .apply(path)
            .filter(it -> TreePath.parent(it).equals(TreePath.parent(place)))
            .orElse(place);
    if (counterpart.apply(path).equals(Optional.of(original))) {
      Optional<PermissionChange> change = permissionChange(path);
      if (change.isPresent() && isDecidedHere(path, change.get().after())) {
        return original;
      }
    }
    Attributes wanted = attributes(path, old.stat(path));
    String candidate = original;
    for (int attempt = 0; !provide(candidate, wanted); attempt++) {
      candidate = conflictName(original, path, attempt);
      wanted = SharingMerge.forCopy(wanted);
      copies.put(path, candidate);
    }
    return candidate;
  }

  /// Creates a missing directory, and returns whether the path now has a suitable one.
  private boolean provide(String path, Attributes wanted) throws IOException {
    Entry found = target.stat(path);
    if (found.isAbsent()) {
      writer.apply(path, Entry.ABSENT, new Operation.MakeDirectory(wanted));
      return true;
    }
    return found.isDirectory()
        && !found.attributes().differsInOwner(wanted)
        && !admitsMore(found.attributes(), wanted);
  }

  private static boolean admitsMore(Attributes now, Attributes then) {
    int readAndSearch = 5;
    return (AttributeMerge.everyone(then) & readAndSearch) != readAndSearch
        && !AttributeMerge.includes(then, SharingMerge.effective(now));
  }
}
