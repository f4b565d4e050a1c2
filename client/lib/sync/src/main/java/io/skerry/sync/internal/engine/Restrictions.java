package io.skerry.sync.internal.engine;

import io.skerry.client.AclEntry;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.PosixMetadata;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import io.skerry.sync.internal.plan.Modes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Remembers the cluster entries that grant less than the default ACL of their directory would.
/// Anyone who can write that directory can delete or replace them. The restriction is then *lost*,
/// and stays so until the user's own restricted entry has the path, or the user deletes the local
/// entry. If a pass removes that entry, the restriction stays lost for [#REMOVAL_RETENTION]: the
/// user may save the content again, or mistake a later replacement for the original.
///
/// The marks are stored apart from the base, because they must outlive it. Thread-safe.
final class Restrictions {
  static final String GROUP = "restricted";

  /// By path, when a marked entry was last found on the local side only, in epoch milliseconds.
  static final String REMOVED = "restricted-removed";

  private static final Duration REMOVAL_RETENTION = Duration.ofDays(30);
  private static final PosixMetadata NO_ACL =
      new PosixMetadata("", "", List.of(), List.of(), Map.of());

  /// Differs from the ID of every entry, including an absent one.
  private static final long NO_INODE = -1;

  /// Stands for whichever inode has the marked permissions, after the cluster side has moved.
  private static final long RELOCATED = -2;

  private final PairContext pair;
  private final boolean persistent;
  private final Map<String, Mark> marks = new ConcurrentHashMap<>();

  /// The marks at the start of the pass, by which a moved entry is recognized.
  private final Set<Mark> initial;

  private final Set<String> unsaved = ConcurrentHashMap.newKeySet();
  private final Map<String, PosixMetadata> byAccessKey = new ConcurrentHashMap<>();
  private final Map<String, List<AclEntry>> defaults = new ConcurrentHashMap<>();

  /// For the marked paths, whether the restriction is lost, as far as this round knows.
  private final Map<String, Boolean> lost = new ConcurrentHashMap<>();

  /// @param id the restricted inode; [#NO_INODE] if there has been none at this path
  /// @param permissions its mode and ACLs, for comparison only
  private record Mark(long id, boolean directory, String permissions) {}

  Restrictions(PairContext pair, boolean persistent) throws IOException {
    this.pair = pair;
    this.persistent = persistent;
    pair.state()
        .properties(GROUP)
        .forEach((path, value) -> {
          String[] fields = value.split(" ", 3);
          marks.put(
              path,
              new Mark(Long.parseLong(fields[0]), Boolean.parseBoolean(fields[1]), fields[2]));
        });
    initial = Set.copyOf(marks.values());
  }

  /// Detaches the marks from their inodes. A mirror does not preserve those, and after a restore
  /// they can have the permissions from before the restriction.
  void relocate() throws IOException {
    marks.forEach((path, mark) -> {
      if (mark.id() != NO_INODE) {
        set(path, new Mark(RELOCATED, mark.directory(), mark.permissions()));
      }
    });
    store();
  }

  /// Returns the paths that have or had a restriction.
  Set<String> paths() {
    return Set.copyOf(marks.keySet());
  }

  /// Returns whether a path or one of its ancestors has or had a restriction.
  boolean covers(String path) {
    return !marks.isEmpty() && TreePath.isWithinAny(path, marks.keySet());
  }

  void startScan() {
    defaults.clear();
    lost.clear();
  }

  /// See [Scanner.Observer].
  void observe(String path, Entry entry) throws IOException {
    if ((entry.isFile() || entry.isDirectory()) && !entry.attributes().hasOwner()) {
      PosixMetadata own = entry.attributes().hasAcl() ? metadata(path, entry) : NO_ACL;
      if (!own.defaultAcl().isEmpty()) {
        defaults.put(path, own.defaultAcl());
      }
      List<AclEntry> inherited = inherited(TreePath.parent(path));
      if (!inherited.isEmpty() || !marks.isEmpty()) {
        update(path, entry, own, inherited);
      }
    }
    Mark mark = marks.get(path);
    if (mark != null && mark.id() != entry.id()) {
      lost.put(path, true);
    }
  }

  private void update(String path, Entry entry, PosixMetadata own, List<AclEntry> inherited)
      throws IOException {
    int mode = entry.attributes().mode();
    Mark old = marks.get(path);
    Mark now =
        new Mark(entry.id(), entry.isDirectory(), (mode & Modes.SHARED) + " " + own.encode());
    if (old != null && old.id() != entry.id()) {
      // Another user can also move one of this user's more open files here.
      if (old.equals(new Mark(RELOCATED, now.directory(), now.permissions()))
          || (((mode & Modes.SHARED) == 0 || now.permissions().equals(old.permissions()))
              && isOwn(path, entry))) {
        set(path, now);
      }
    } else if (!now.equals(old)) { // Neither a new default ACL nor a move lifts a restriction.
      int bits = entry.isDirectory() ? 7 : 6;
      if (initial.contains(now)
          || grantsLess(complete(own, mode), inherited, bits)
          || (!own.defaultAcl().isEmpty() && grantsLess(own.defaultAcl(), inherited, bits))) {
        set(path, now);
      } else if (marks.remove(path) != null) {
        unsaved.add(path);
      }
    }
  }

  private void set(String path, Mark mark) {
    marks.put(path, mark);
    lost.remove(path);
    unsaved.add(path);
  }

  private synchronized List<AclEntry> inherited(String directory) throws IOException {
    if (directory.isEmpty() && !defaults.containsKey("")) {
      defaults.put(
          "",
          pair.remote().permissions("").map(it -> it.metadata().defaultAcl()).orElse(List.of()));
    }
    return defaults.getOrDefault(directory, List.of());
  }

  private PosixMetadata metadata(String path, Entry entry) throws IOException {
    boolean cacheable = entry.isFile() && !entry.accessKey().isEmpty();
    PosixMetadata known = cacheable ? byAccessKey.get(entry.accessKey()) : null;
    if (known == null) {
      known = pair.remote().permissions(path, entry).map(Attributes::metadata).orElse(NO_ACL);
      if (cacheable) {
        byAccessKey.put(entry.accessKey(), known);
      }
    }
    return known;
  }

  private boolean isOwn(String path, Entry entry) throws IOException {
    return metadata(path, entry).owner().isEmpty();
  }

  private static List<AclEntry> complete(PosixMetadata own, int mode) {
    return own.acl().isEmpty()
        ? List.of(
            new AclEntry(AclEntry.Tag.OWNING_GROUP, "", mode >> 3 & 7),
            new AclEntry(AclEntry.Tag.OTHER, "", mode & 7))
        : own.completeAcl(mode);
  }

  /// Returns whether an ACL may deny someone one of `bits` that a default ACL grants.
  private static boolean grantsLess(List<AclEntry> acl, List<AclEntry> inherited, int bits) {
    boolean named = inherited.stream().anyMatch(entry -> entry.tag().isNamed());
    int widest = 0;
    for (AclEntry entry : inherited) {
      if (entry.tag() != AclEntry.Tag.OWNER && entry.tag() != AclEntry.Tag.MASK) {
        // In a share, a program's usual mode 0644 limits all but the named entries.
        int relevant = named && !entry.tag().isNamed() ? bits & 5 : bits;
        int granted = effective(inherited, entry).orElse(0) & relevant;
        if ((granted & ~effective(acl, entry).orElse(0)) != 0) {
          return true;
        }
        widest |= granted;
      }
    }
    for (AclEntry entry : acl) {
      if (entry.tag().isNamed()
          && effective(inherited, entry).isEmpty()
          && (widest & ~effective(acl, entry).orElse(0)) != 0) {
        return true;
      }
    }
    return false;
  }

  /// Returns what an ACL's entry for the same subject grants.
  private static Optional<Integer> effective(List<AclEntry> acl, AclEntry subject) {
    int mask = subject.tag() == AclEntry.Tag.OTHER ? 7 : find(acl, AclEntry.Tag.MASK, "").orElse(7);
    return find(acl, subject.tag(), subject.name()).map(permissions -> permissions & mask);
  }

  private static Optional<Integer> find(List<AclEntry> acl, AclEntry.Tag tag, String name) {
    return acl.stream()
        .filter(entry -> entry.tag() == tag && entry.name().equals(name))
        .map(AclEntry::permissions)
        .findFirst();
  }

  /// Returns whether the restriction of a path, or of a directory above it, is lost.
  boolean isLost(String path) throws IOException {
    for (String at = path; !at.isEmpty(); at = TreePath.parent(at)) {
      Mark mark = marks.get(at);
      if (mark != null && (mark.directory() || at.equals(path))) {
        if (!lost.containsKey(at)) {
          lost.putIfAbsent(at, pair.remote().stat(at).id() != mark.id());
        }
        if (lost.getOrDefault(at, true)) {
          return true;
        }
      }
    }
    return false;
  }

  /// Returns whether content whose restriction is lost may go into the existing file: it must be
  /// the user's, and either private or the one that has been synchronized in a replaced directory.
  boolean mayUpdate(Item item) throws IOException {
    Entry file = item.on(Side.REMOTE);
    Mark mark = marks.get(item.path());
    boolean same =
        file.id() == item.base().remote().id()
            && (mark == null || mark.id() == file.id())
            && isLost(TreePath.parent(item.path()));
    return (same || (file.attributes().mode() & Modes.SHARED) == 0) && isOwn(item.path(), file);
  }

  /// Passes a lost restriction on to a local copy that is about to be made.
  void addLost(String path, boolean directory) throws IOException {
    set(path, new Mark(NO_INODE, directory, ""));
    store();
  }

  /// Records the marked entries that the coming changes may remove on the local side.
  void beforeChanges(ItemTree scanned) throws IOException {
    List<Item> items = marks.keySet().stream().flatMap(it -> scanned.find(it).stream()).toList();
    if (!persistent || items.isEmpty()) {
      return;
    }
    String now = Long.toString(System.currentTimeMillis());
    pair.state()
        .update(() -> {
          for (Item item : items) {
            if (item.on(Side.LOCAL).isPresent() && item.on(Side.REMOTE).isAbsent()) {
              pair.state().setProperty(REMOVED, item.path(), now);
            } else if (item.on(Side.LOCAL).isAbsent() && item.base().local().isPresent()) {
              pair.state().removeProperty(REMOVED, item.path());
            }
          }
        });
  }

  /// Accepts private uploads as the restricted entries, and forgets the paths that are gone.
  void afterChanges(Set<String> uploaded) throws IOException {
    Map<String, String> removed = marks.isEmpty() ? Map.of() : pair.state().properties(REMOVED);
    long oldest = System.currentTimeMillis() - REMOVAL_RETENTION.toMillis();
    for (String path : List.copyOf(marks.keySet())) {
      try {
        if (Long.parseLong(removed.getOrDefault(path, "0")) < oldest
            && pair.state().base(path).local().isAbsent()
            && pair.local().stat(path).isAbsent()) {
          marks.remove(path);
          unsaved.add(path);
        } else if (uploaded.contains(path)) {
          observe(path, pair.remote().stat(path));
        }
      } catch (IOException e) {
        pair.describe(path, e);
      }
    }
    store();
  }

  synchronized void store() throws IOException {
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
              String value = mark.id() + " " + mark.directory() + " " + mark.permissions();
              pair.state().setProperty(GROUP, path, value);
            }
          }
        });
  }
}
