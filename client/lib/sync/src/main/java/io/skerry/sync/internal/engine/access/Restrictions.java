package io.skerry.sync.internal.engine.access;

import io.skerry.client.AclEntry;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.PosixMetadata;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import io.skerry.sync.internal.plan.Modes;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.Permissions;
import io.skerry.sync.internal.plan.Step;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// Remembers the cluster entries that are private or have an ACL of their own. The *mark* of such a
/// path is *intact* while the cluster has that entry, and *lost* once it has been deleted, replaced
/// or rolled back. Uploads at or below a lost mark are private.
///
/// The marks are stored apart from the base, because they must outlive it. Thread-safe.
public final class Restrictions {
  public static final String GROUP = "restricted";

  /// By path, when a marked entry was about to leave the device, in epoch milliseconds.
  public static final String REMOVED = "restricted-removed";

  /// The user may save a removed file again, or mistake a later replacement for it.
  private static final Duration REMOVAL_RETENTION = Duration.ofDays(30);

  /// The ID in the mark of a local entry that the cluster has yet to get.
  private static final long NO_INODE = -1;

  /// The ID in a mark after a restore or a handover, which do not preserve inodes.
  private static final long RELOCATED = -2;

  private final PairContext pair;
  private final PassTracker tracker;
  private final boolean persistent;
  private final NavigableMap<String, Mark> marks = new ConcurrentSkipListMap<>();
  private final Set<String> unsaved = ConcurrentHashMap.newKeySet();
  private final Map<String, PosixMetadata> byAccessKey = new ConcurrentHashMap<>();
  private final Map<String, List<AclEntry>> defaults = new ConcurrentHashMap<>();

  /// What the cluster has at the marked paths, as far as this round knows.
  private final Map<String, Entry> seen = new ConcurrentHashMap<>();

  /// @param permissions the mode bits of the group and others, and the [PosixMetadata]
  public record Mark(long id, boolean directory, String permissions) {
    static Mark ofPrivate(Entry local) {
      return new Mark(NO_INODE, local.isDirectory(), "");
    }

    static Mark parse(String stored) {
      String[] fields = stored.split(" ", 3);
      return new Mark(Long.parseLong(fields[0]), Boolean.parseBoolean(fields[1]), fields[2]);
    }

    String encode() {
      return id + " " + directory + " " + permissions;
    }

    Mark withId(long newId) {
      return new Mark(newId, directory, permissions);
    }

    boolean isUnbound() {
      return id == NO_INODE || id == RELOCATED;
    }

    boolean isPrivate() {
      return permissions.isEmpty() || permissions.startsWith("0 ");
    }

    /// Returns whether the entry excludes somebody, as opposed to only granting access.
    boolean hides() {
      if (isPrivate()) {
        return true;
      }
      PosixMetadata own = PosixMetadata.parse(permissions.split(" ", 2)[1]);
      return own.acl().stream()
          .anyMatch(it ->
              (it.permissions() & 4) == 0 && (it.tag().isNamed() || own.defaultAcl().isEmpty()));
    }
  }

  public Restrictions(PairContext pair, PassTracker tracker, boolean persistent)
      throws IOException {
    this.pair = pair;
    this.tracker = tracker;
    this.persistent = persistent;
    pair.state().properties(GROUP).forEach((path, value) -> marks.put(path, Mark.parse(value)));
  }

  /// Detaches the stored marks from their inodes.
  public static void relocate(SyncState state) throws IOException {
    for (Map.Entry<String, String> stored : state.properties(GROUP).entrySet()) {
      Mark mark = Mark.parse(stored.getValue());
      if (mark.id() != NO_INODE) {
        state.setProperty(GROUP, stored.getKey(), mark.withId(RELOCATED).encode());
      }
    }
  }

  /// Returns a view of the marks by path.
  public NavigableMap<String, Mark> marks() {
    return Collections.unmodifiableNavigableMap(marks);
  }

  /// Returns whether a path or one of its ancestors has a mark.
  public boolean covers(String path) {
    return !marks.isEmpty() && TreePath.isWithinAny(path, marks.keySet());
  }

  public void startScan() {
    defaults.clear();
    seen.clear();
  }

  /// See `Scanner.Observer`.
  public void observe(String path, Entry entry) throws IOException {
    Mark old = marks.get(path);
    Mark now = restriction(path, entry);
    if (old == null || (entry.isPresent() && old.id() == entry.id())) {
      // A private directory stands for its entries, which bounds the number of marks.
      set(path, now == null || isSheltered(path, "") ? null : now);
    } else if (now != null
        // Another user can also move one of this user's more open files here.
        && (now.permissions().equals(old.permissions()) || (now.isPrivate() && !entry.foreign()))) {
      set(path, now);
    }
    if (marks.containsKey(path)) {
      seen.put(path, entry);
    }
  }

  private @Nullable Mark restriction(String path, Entry entry) throws IOException {
    if (!(entry.isFile() || entry.isDirectory()) || entry.attributes().hasOwner()) {
      return null;
    }
    PosixMetadata own = metadata(path, entry);
    List<AclEntry> inherited = defaults(TreePath.parent(path));
    if (entry.isDirectory()) {
      defaults.put(path, own.defaultAcl());
    }
    int mode = entry.attributes().mode();
    boolean restricted =
        Modes.isPrivate(mode)
            || Modes.restricts(Modes.permittedBy(inherited) & 044, mode)
            || differs(own.acl(), inherited)
            || differs(PosixMetadata.beyondMode(own.defaultAcl()), inherited);
    return restricted
        ? new Mark(entry.id(), entry.isDirectory(), (mode & Modes.SHARED) + " " + own.encode())
        : null;
  }

  private static boolean differs(List<AclEntry> own, List<AclEntry> inherited) {
    return !own.isEmpty() && !own.equals(PosixMetadata.beyondMode(inherited));
  }

  private PosixMetadata metadata(String path, Entry entry) throws IOException {
    var plain = new PosixMetadata(entry.foreign() ? "?" : "", "", List.of(), List.of(), Map.of());
    boolean cacheable = entry.isFile() && !entry.accessKey().isEmpty();
    PosixMetadata known = cacheable ? byAccessKey.get(entry.accessKey()) : null;
    if (known == null && entry.attributes().hasAcl()) {
      known = pair.remote().permissions(path, entry).map(Attributes::metadata).orElse(plain);
      if (cacheable) {
        byAccessKey.put(entry.accessKey(), known);
      }
    }
    return known == null ? plain : known;
  }

  /// Returns the default ACL of a directory in the cluster; empty if it does not exist yet.
  List<AclEntry> defaults(String directory) throws IOException {
    if (!defaults.containsKey(directory)
        && (directory.isEmpty() || pair.state().base(directory).remote().attributes().hasAcl())) {
      Optional<Attributes> all = pair.remote().permissions(directory);
      defaults.put(directory, all.map(it -> it.metadata().defaultAcl()).orElse(List.of()));
    }
    return defaults.getOrDefault(directory, List.of());
  }

  /// Returns what this round has found in the cluster at a marked path.
  Optional<Entry> observed(String path) {
    return Optional.ofNullable(seen.get(path));
  }

  private Entry remote(String path) throws IOException {
    if (!seen.containsKey(path)) {
      seen.put(path, pair.remote().stat(path));
    }
    return seen.getOrDefault(path, Entry.ABSENT);
  }

  boolean isIntact(String path) throws IOException {
    Mark mark = marks.get(path);
    return mark != null
        && (tracker.isApplied(Step.Kind.MAKE_DIRECTORY, Side.REMOTE, path)
            || (remote(path).isPresent() && remote(path).id() == mark.id()));
  }

  /// Returns whether a directory above a path is private or has these permissions, or will be
  /// created so.
  boolean isSheltered(String path, String permissions) throws IOException {
    for (String at = TreePath.parent(path); !at.isEmpty(); at = TreePath.parent(at)) {
      Mark mark = marks.get(at);
      if (mark != null
          && mark.directory()
          && (mark.isPrivate() || mark.permissions().equals(permissions))
          && (isIntact(at) || !remote(at).isDirectory())) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether a local entry falls under a lost mark.
  public boolean isLost(Item item) throws IOException {
    boolean agreed =
        item.on(Side.REMOTE).isFile() && item.on(Side.REMOTE).id() == item.base().remote().id();
    for (String at = item.path(); !at.isEmpty(); at = TreePath.parent(at)) {
      Mark mark = marks.get(at);
      boolean above = !at.equals(item.path());
      if (mark == null || mark.directory() != (above || item.on(Side.LOCAL).isDirectory())) {
        continue;
      }
      if (!isIntact(at)) {
        // A private directory that has met a shared one does not claim the files that were there.
        if (!(above && agreed && mark.id() == NO_INODE)) {
          return true;
        }
      } else if (mark.isPrivate()) {
        return false;
      }
    }
    return false;
  }

  /// Returns whether a rename in the cluster would leave an entry under a lost mark.
  boolean forbids(Move move) throws IOException {
    String from = move.from().path();
    String to = move.to().path();
    for (String at = TreePath.parent(to); !TreePath.isWithin(from, at); at = TreePath.parent(at)) {
      if (marks.containsKey(at) && remote(at).isDirectory() && !isIntact(at)) {
        return true;
      }
    }
    Entry entry = move.from().on(Side.REMOTE);
    return marks.containsKey(to)
        && !(Modes.isPrivate(entry.attributes().mode()) && !entry.foreign())
        && !isEnforcedBy(to, from);
  }

  /// Returns whether the cluster entry at `model` has the permissions that a path is marked with.
  boolean isEnforcedBy(String path, String model) throws IOException {
    Mark wanted = marks.get(path);
    Mark found = marks.get(model);
    return wanted != null
        && found != null
        && wanted.permissions().equals(found.permissions())
        && isIntact(model);
  }

  /// Gives a local entry the restriction of one that it derives from.
  void derive(String path, Mark source) throws IOException {
    Mark old = marks.get(path);
    if (old == null
        || !isIntact(path)
        || old.directory() != source.directory()
        || !(old.isPrivate() || old.permissions().equals(source.permissions()))) {
      set(path, source.withId(NO_INODE));
    }
  }

  /// Passes the marks at and below a path on to a conflict copy. A restriction that only the local
  /// file had leaves the path with that file.
  void copy(String path, String copy) throws IOException {
    Map<String, Mark> copied = new HashMap<>(marks.subMap(path + '/', path + (char) ('/' + 1)));
    Optional.ofNullable(marks.get(path)).ifPresent(it -> copied.put(path, it));
    copied.forEach((at, mark) -> set(copy + at.substring(path.length()), mark.withId(NO_INODE)));
    Mark own = copied.get(path);
    if (own != null && own.id() == NO_INODE && !own.directory()) {
      set(path, null);
    }
  }

  /// Removes the mark of a private entry that the user has shared again.
  void lift(String path) {
    if (Optional.ofNullable(marks.get(path)).filter(Mark::isPrivate).isPresent()) {
      set(path, null);
    }
  }

  private void set(String path, @Nullable Mark mark) {
    if (!Objects.equals(mark, mark == null ? marks.remove(path) : marks.put(path, mark))) {
      unsaved.add(path);
    }
  }

  /// Records which marks outlast their local entries: those that the pass removes, and those that
  /// the user has removed if the mode would not show that one returns.
  public void beforeChanges(ItemTree scanned) throws IOException {
    List<Item> items = marks.keySet().stream().flatMap(it -> scanned.find(it).stream()).toList();
    if (!persistent || items.isEmpty()) {
      return;
    }
    String now = Long.toString(System.currentTimeMillis());
    pair.state()
        .update(() -> {
          for (Item item : items) {
            boolean deleted = item.on(Side.LOCAL).isAbsent() && item.hasBase();
            if (deleted && Permissions.isDeliberate(item.base().local(), pair.local().umask())) {
              pair.state().removeProperty(REMOVED, item.path());
            } else if (deleted
                || (item.on(Side.LOCAL).isPresent() && item.on(Side.REMOTE).isAbsent())) {
              pair.state().setProperty(REMOVED, item.path(), now);
            }
          }
        });
  }

  /// Binds the marks to the restricted uploads, and forgets the paths that are gone.
  public void afterChanges(Set<String> uploaded) throws IOException {
    Map<String, String> removed = marks.isEmpty() ? Map.of() : pair.state().properties(REMOVED);
    long oldest = System.currentTimeMillis() - REMOVAL_RETENTION.toMillis();
    for (String path : new TreeSet<>(uploaded)) {
      try {
        Entry entry = pair.remote().stat(path);
        Mark now = restriction(path, entry);
        if (now != null
            && !entry.foreign()
            && entry.id() == pair.state().base(path).remote().id()) {
          set(path, now);
        }
      } catch (IOException e) {
        pair.describe(path, e);
      }
    }
    for (String path : marks.keySet()) {
      try {
        if (Long.parseLong(removed.getOrDefault(path, "0")) < oldest
            && pair.state().base(path).local().isAbsent()
            && pair.local().stat(path).isAbsent()) {
          set(path, null);
        }
      } catch (IOException e) {
        pair.describe(path, e);
      }
    }
    store();
  }

  public synchronized void store() throws IOException {
    List<String> paths = List.copyOf(unsaved);
    if (!persistent || paths.isEmpty()) {
      return;
    }
    pair.state()
        .update(() -> {
          for (String path : paths) {
            unsaved.remove(path);
            Mark mark = marks.get(path);
            if (mark == null) {
              pair.state().removeProperty(GROUP, path);
              pair.state().removeProperty(REMOVED, path);
            } else {
              pair.state().setProperty(GROUP, path, mark.encode());
            }
          }
        });
  }
}
