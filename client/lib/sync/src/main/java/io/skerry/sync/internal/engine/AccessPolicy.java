package io.skerry.sync.internal.engine;

import io.skerry.client.AclEntry;
import io.skerry.client.FileAcls;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.plan.ConflictName;
import io.skerry.sync.internal.plan.Departures;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import io.skerry.sync.internal.plan.Modes;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Decides the permissions that a step gives its target if the endpoints do not carry ACLs. A
/// default ACL in the cluster takes precedence over local modes. Otherwise an entry gets no wider
/// access than its source and the entry that it derives from have. Where that cannot be ensured,
/// the user is warned. Thread-safe between calls of [#startRound].
final class AccessPolicy {
  private static final int READ = 044;
  private static final int SETGID_AND_STICKY = 03000;
  private static final int MAX_NAMED_PATHS = 20;

  private final PairContext pair;
  private final PassTracker tracker;
  private final ContentHasher reader;
  private final Restrictions restrictions;
  private final Set<String> withheld = ConcurrentHashMap.newKeySet();
  private final Map<String, Integer> restored = new ConcurrentHashMap<>();
  private final Set<String> warned = ConcurrentHashMap.newKeySet();
  private final Map<String, List<AclEntry>> defaults = new ConcurrentHashMap<>();
  private final Map<Location, Reach> reaches = new ConcurrentHashMap<>();

  private final Map<Side, Departures> departed = new EnumMap<>(Side.class);

  /// By the path of a new local file, the restricted files that it may replace. Computed on demand.
  private @Nullable Map<String, List<Item>> lookalikes;

  private ItemTree tree = new ItemTree(List.of());

  private record Location(Side side, String path) {}

  /// The permission bits of the classes of users who can reach a directory on each side.
  private record Reach(int source, int target) {
    static final Reach ALL = new Reach(Modes.SHARED, Modes.SHARED);

    int onlyAtTarget() {
      return target & ~source;
    }
  }

  AccessPolicy(
      PairContext pair, PassTracker tracker, ContentHasher reader, Restrictions restrictions) {
    this.restrictions = restrictions;
    this.reader = reader;
    this.pair = pair;
    this.tracker = tracker;
  }

  void startRound(ItemTree scanned) {
    tree = scanned;
    defaults.clear();
    reaches.clear();
    lookalikes = null;
    for (Side side : Side.values()) {
      departed.put(side, new Departures(scanned, side));
    }
  }

  /// Returns the attributes to request from the target of a step.
  Attributes attributes(Step step) throws IOException {
    Attributes wanted = step.attributes();
    if (wanted.hasOwner() || step.source().type() == Entry.Type.LINK) {
      return wanted;
    }
    if (step.target() == Side.REMOTE && step.kind() != Step.Kind.ATTRIBUTES && withholds(step)) {
      withheld.add(step.path());
      warned.add(step.path());
      return wanted.withMode(step.source().attributes().mode() | 0600).asPrivate();
    }
    if (step.expected().type() == step.source().type()) {
      warnIfReplacedByRestricted(step);
      int mode = updatedMode(step, wanted.mode());
      warnIfMoreOpen(step, mode);
      return wanted.withMode(mode);
    }
    if (step.item().base().on(step.target()).type() == step.source().type()) {
      int mode = recreatedMode(step, withinSource(step, wanted.mode())) & ~hidden(step);
      return step.target() == Side.REMOTE && resemblesRestricted(step)
          ? forOwner(step, wanted.withMode(mode))
          : wanted.withMode(mode);
    }
    if (step.target() == Side.REMOTE
        && restored.containsKey(step.path())
        && defaults(TreePath.parent(step.path())).isEmpty()) {
      return wanted.withMode(recreatedMode(step, wanted.mode() | Attributes.ACL));
    }
    Optional<Attributes> derived = derived(step);
    Attributes result = derived.isPresent() ? derived.get() : wanted.withMode(newMode(step));
    if ((derived.isEmpty() || origin(step).isEmpty())
        && step.target() == Side.REMOTE
        && resemblesRestricted(step)) {
      return forOwner(step, wanted.withMode(result.mode()));
    }
    return result.withMode(result.mode() & ~hidden(step)).withMtime(wanted.mtime());
  }

  private Attributes forOwner(Step step, Attributes attributes) throws IOException {
    Attributes own = attributes.withMode(attributes.mode() & Modes.OWNER);
    return defaults(TreePath.parent(step.path())).isEmpty() ? own : own.asPrivate();
  }

  /// Returns whether an upload has content whose restriction the cluster no longer enforces.
  private boolean withholds(Step step) throws IOException {
    if (step.expected().isAbsent() && step.item().base().remote().type() == step.source().type()) {
      withholdMoved(step.item(), step.path()); // It has replaced an entry that the cluster deleted.
    }
    List<String> sources = new ArrayList<>(List.of(step.path()));
    origin(step).ifPresent(item -> sources.add(item.path()));
    if (step.expected().isAbsent()) {
      ConflictName.original(step.path()).ifPresent(sources::add);
    }
    for (String source : sources) {
      if (restrictions.isLost(source)) {
        if (step.expected().isFile() && restrictions.mayUpdate(step.item())) {
          return false;
        }
        if (!source.equals(step.path())) { // A later attempt may no longer know the source.
          restrictions.addLost(step.path(), step.source().isDirectory());
        }
        return true;
      }
    }
    return false;
  }

  /// Makes the upload of a conflicting local version private, as far as it consists of moved
  /// entries with their own ACL. The round that uploads them may no longer know their origin.
  ///
  /// @param path where the local version is kept
  void withholdMoved(Item conflict, String path) throws IOException {
    List<Item> items = new ArrayList<>(List.of(conflict));
    items.addAll(tree.descendants(conflict.path()));
    for (Item item : items) {
      Entry local = item.on(Side.LOCAL);
      Item origin = origin(Side.LOCAL, item).orElse(null);
      if (origin != null && !local.attributes().hasOwner() && hasOwnAcl(origin)) {
        restrictions.addLost(
            path + item.path().substring(conflict.path().length()), local.isDirectory());
      }
    }
  }

  /// Like [#withholdMoved], for the entries that have left the path of a conflict, which then loses
  /// its base.
  void withholdDeparted(Item conflict) throws IOException {
    Entry old = conflict.base().local();
    if (old.isAbsent() || old.id() == conflict.on(Side.LOCAL).id() || old.attributes().hasOwner()) {
      return;
    }
    for (Item item : tree.all()) {
      Item origin = origin(Side.LOCAL, item).orElse(null);
      if (origin != null
          && TreePath.isWithin(origin.path(), conflict.path())
          && hasOwnAcl(origin)) {
        restrictions.addLost(item.path(), item.on(Side.LOCAL).isDirectory());
      }
    }
  }

  private boolean hasOwnAcl(Item item) throws IOException {
    Entry remote = item.on(Side.REMOTE);
    return restrictions.isLost(item.path())
        || (remote.attributes().hasAcl() && !onlyInherits(item.path(), remote));
  }

  /// Returns the paths that this pass has tried to upload privately.
  Set<String> withheld() {
    return withheld;
  }

  /// Warns once about all private uploads. A directory stands for its entries.
  void reportWithheld() {
    List<String> paths =
        withheld.stream()
            .filter(path -> !TreePath.isWithinAny(TreePath.parent(path), withheld))
            .sorted()
            .toList();
    if (!paths.isEmpty()) {
      int named = Math.min(paths.size(), MAX_NAMED_PATHS);
      tracker.notice(
          String.join(", ", paths.subList(0, named))
              + (named < paths.size() ? " and " + (paths.size() - named) + " more" : "")
              + ": uploaded for you only, because a restricted file or directory was moved,"
              + " deleted or replaced; use skerry setfacl to grant access again");
    }
  }

  /// Notes that an entry that had an ACL loses its base in order to be uploaded again.
  void restoresWithoutAcl(String path) {
    restored.putIfAbsent(path, Modes.SHARED);
  }

  /// Like [#restoresWithoutAcl(String)], for a change that a failover has lost.
  ///
  /// @param mode what the entry had in the cluster
  void restoresWithoutAcl(String path, int mode) {
    restored.put(path, mode);
  }

  private int updatedMode(Step step, int wanted) throws IOException {
    int own = step.expected().attributes().mode();
    if (wanted == own) {
      return own;
    }
    if (step.target() == Side.REMOTE && isShared(step.item())) {
      // A local mode never changes a shared entry, but a failover must not lift a restriction.
      int withheld = own & (restored.getOrDefault(step.path(), own) | ~Modes.SHARED);
      if (withheld != own) {
        return withheld;
      }
      if (Modes.restricts(own, wanted)) {
        warnIfPrivate(step.item());
      }
      return step.source().isFile() ? Modes.withExecutable(own, Modes.isExecutable(wanted)) : own;
    }
    return Modes.restricts(wanted, own) && step.target() == Side.REMOTE
        ? wanted & (own | Modes.OWNER | plainMode(Side.LOCAL, step.path(), step.source()))
        : wanted;
  }

  private int newMode(Step step) throws IOException {
    Entry source = step.source();
    List<AclEntry> inherited = defaults(TreePath.parent(step.path()));
    int usual =
        source.isDirectory() || Modes.isExecutable(source.attributes().mode()) ? 0777 : 0666;
    if (step.target() == Side.REMOTE && !inherited.isEmpty()) {
      if (!restored.containsKey(step.path())) {
        warnIfPrivate(step.item());
      }
      // The ACL may be removed before the entry is created, so request no more than it grants.
      return usual & modeOf(inherited);
    }
    int mode = plainMode(step.target().other(), step.path(), source);
    return source.attributes().hasAcl() || !inherited.isEmpty()
        ? usual & ((mode & ~pair.local().umask()) | Modes.OWNER)
        : mode;
  }

  /// The base knows the mode of an entry that was deleted, but not its group or ACL.
  private int recreatedMode(Step step, int wanted) throws IOException {
    if (step.target() == Side.LOCAL) {
      return wanted;
    }
    String what = "is gone from the cluster and is created again ";
    if (!defaults(TreePath.parent(step.path())).isEmpty()) {
      return wanted; // It was not restricted, or it would be withheld.
    }
    if ((wanted & Attributes.ACL) != 0) {
      warn(step.path(), what + "for you only, because its ACL is unknown; set it again");
      return wanted & Modes.OWNER;
    }
    if ((wanted >> 3 & 7) != (wanted & 7)) {
      warn(step.path(), what + "with the default group; change it if it had another");
    }
    return wanted;
  }

  /// Returns the permissions of a new entry that is a conflict copy, or was moved without a rename.
  private Optional<Attributes> derived(Step step) throws IOException {
    Optional<String> contested = ConflictName.original(step.path());
    if (contested.isPresent()) {
      String path =
          pair.state()
              .properties(ConflictRegistry.LOCAL_COPIES)
              .getOrDefault(step.path(), contested.get());
      Entry model = pair.on(step.target()).stat(path);
      if (model.type() == step.source().type()) {
        return Optional.of(
            like(step, path, model, Modes.common(model.attributes().mode(), step.source())));
      } else if (step.target() == Side.REMOTE && model.isAbsent() && origin(step).isEmpty()) {
        warn(step.path(), "is created without the group and ACL that " + path + " may have had");
      }
    }
    Item moved = origin(step).orElse(null);
    if (moved == null || step.target() == Side.LOCAL) {
      return Optional.empty();
    }
    Entry model = pair.remote().stat(moved.path());
    if (model.type() != step.source().type() || adoptsDefaults(moved.path(), model, step.path())) {
      return Optional.empty();
    }
    // This round may have given the old path the mode of the entry that took its place.
    Entry before =
        tracker.isApplied(Step.Kind.ATTRIBUTES, Side.REMOTE, moved.path())
            ? moved.on(Side.REMOTE)
            : model;
    int mode =
        Modes.changed(
            before.attributes().mode(), moved.base().local().attributes().mode(), step.source());
    return Optional.of(like(step, moved.path(), model, withinSource(step, mode)));
  }

  /// Returns the group and ACL of another entry of the target with a mode.
  private Attributes like(Step step, String path, Entry model, int mode) throws IOException {
    if (step.target() == Side.LOCAL) {
      return Attributes.NONE.withMode(
          newMode(step) & (plainMode(Side.LOCAL, path, model) | Modes.OWNER));
    }
    int bits = mode;
    if (!defaults(TreePath.parent(step.path())).isEmpty()) {
      int own = model.attributes().mode();
      bits = model.isFile() ? Modes.withExecutable(own, Modes.isExecutable(mode)) : own;
    }
    Attributes all = pair.remote().permissions(path).orElse(model.attributes());
    int special = model.isDirectory() ? all.mode() & SETGID_AND_STICKY : 0;
    return all.withMode(special | (bits & 0777));
  }

  /// Limits a mode to what the source grants, unless an ACL or a disk without modes explains the
  /// difference.
  private int withinSource(Step step, int mode) throws IOException {
    int source = step.source().attributes().mode();
    return ((source | mode) & (Attributes.ACL | Attributes.NO_MODE)) != 0
            || !defaults(TreePath.parent(step.path())).isEmpty()
        ? mode
        : mode & (source | Modes.OWNER);
  }

  /// Returns the item at which the source of a step was last synchronized, if it has moved.
  private Optional<Item> origin(Step step) {
    return origin(step.target().other(), step.item());
  }

  private Optional<Item> origin(Side side, Item item) {
    return Optional.ofNullable(departed.get(side)).flatMap(all -> all.originOf(item));
  }

  /// Returns whether a move must be a copy, so that the entry inherits the default ACL of its new
  /// directory. An entry with permissions of its own keeps them.
  boolean adoptsDefaults(Move move) throws IOException {
    Entry entry = move.from().on(Side.REMOTE);
    return move.target() == Side.REMOTE
        && !move.isDone()
        && !entry.attributes().hasOwner()
        && (entersLostDirectory(move)
            || adoptsDefaults(move.from().path(), entry, move.to().path()));
  }

  private boolean entersLostDirectory(Move move) throws IOException {
    String parent = TreePath.parent(move.to().path());
    return !parent.equals(TreePath.parent(move.from().path())) && restrictions.isLost(parent);
  }

  private boolean adoptsDefaults(String from, Entry entry, String to) throws IOException {
    String parent = TreePath.parent(to);
    if (parent.equals(TreePath.parent(from)) || entry.type() == Entry.Type.LINK) {
      return false;
    }
    while (!parent.isEmpty() && !pair.state().base(parent).remote().isDirectory()) {
      parent = TreePath.parent(parent); // It is about to be created, and will inherit too.
    }
    List<AclEntry> next = defaults(parent);
    if (next.isEmpty()) {
      return false;
    }
    List<AclEntry> previous = defaults(TreePath.parent(from));
    if (previous.equals(next) || !entry.attributes().hasAcl()) {
      return !previous.equals(next);
    }
    return onlyInherits(from, entry);
  }

  /// Returns whether an entry in the cluster has just the permissions that a default ACL gave it.
  private boolean onlyInherits(String path, Entry entry) throws IOException {
    List<AclEntry> inherited = defaults(TreePath.parent(path));
    return !inherited.isEmpty()
        && !Modes.restricts(modeOf(inherited) & 0666, entry.attributes().mode())
        && namedEntries(acl(path)).equals(namedEntries(inherited));
  }

  /// Returns who is named in an ACL, and whether they may read and write.
  private static List<AclEntry> namedEntries(List<AclEntry> acl) {
    return acl.stream()
        .filter(entry -> entry.tag().isNamed())
        .map(entry -> new AclEntry(entry.tag(), entry.name(), entry.permissions() & 6))
        .toList();
  }

  /// Returns whether a new file may be a moved and edited file that has restrictions in the
  /// cluster. That file's ACL is not copied, because it may also grant access and the match is
  /// uncertain.
  private boolean resemblesRestricted(Step step) throws IOException {
    for (Item old : lookalikes().getOrDefault(step.path(), List.of())) {
      if (!onlyInherits(old.path(), old.on(Side.REMOTE))) {
        warn(
            step.path(),
            "is created for you only, because it resembles %s, which had its own permissions"
                .formatted(old.path()));
        return true;
      }
    }
    return false;
  }

  private synchronized Map<String, List<Item>> lookalikes() throws IOException {
    if (lookalikes == null) {
      Map<String, List<Item>> found = new HashMap<>();
      List<Item> created =
          tree.all().stream()
              .filter(item -> item.on(Side.LOCAL).id() != item.base().local().id())
              .toList();
      Destinations destinations =
          new Destinations(pair, reader, Side.LOCAL, created, item -> false);
      for (Item old : departed.values().stream().flatMap(it -> it.all().stream()).toList()) {
        Attributes remote = old.on(Side.REMOTE).attributes();
        if (old.on(Side.REMOTE).isFile()
            // Another file at its path is its next version, unless that was moved there.
            && (!old.on(Side.LOCAL).isFile() || origin(Side.LOCAL, old).isPresent())
            && (remote.hasAcl()
                || Modes.restricts(old.base().local().attributes().mode(), remote.mode()))) {
          for (Item item : destinations.similarTo(old)) {
            found.computeIfAbsent(item.path(), key -> new ArrayList<>()).add(old);
          }
        }
      }
      lookalikes = found;
    }
    return lookalikes;
  }

  /// The sides of a file keep different modes if they met without a base, or a chmod was refused.
  private void warnIfMoreOpen(Step step, int mode) throws IOException {
    int source = step.source().attributes().mode();
    // A local copy of a file with an ACL is often more private, and the mask is not a grant.
    int compared = (mode & Attributes.ACL) != 0 ? 0 : READ;
    if (step.kind() == Step.Kind.COPY
        && ((mode | source) & Attributes.NO_MODE) == 0
        && Modes.restricts(mode & compared, source & ~hidden(step))
        && !isShared(step.item())) {
      boolean up = step.target() == Side.REMOTE;
      warn(
          step.path(),
          "has mode %03o here and %03o in the cluster, so more users can read its new content %s"
              .formatted(up ? source : mode, (up ? mode : source) & 0777, up ? "there" : "here"));
    }
  }

  /// A file that is moved over another takes on that file's group and ACL in the cluster.
  void warnIfReplacedByRestricted(Step step) throws IOException {
    if (step.target() == Side.LOCAL || step.kind() != Step.Kind.COPY) {
      return;
    }
    Optional<Item> moved = origin(step).filter(item -> !item.path().equals(step.path()));
    if (moved.isEmpty()) {
      moved = lookalikes().getOrDefault(step.path(), List.of()).stream().findFirst();
    }
    if (moved.isEmpty()) {
      return;
    }
    Attributes old = moved.get().base().remote().attributes();
    boolean hadAcl = old.hasAcl() || moved.get().on(Side.REMOTE).attributes().hasAcl();
    Attributes own = step.expected().attributes();
    if (ConflictName.original(moved.get().path()).equals(Optional.of(step.path()))
        && (own.hasAcl() || !hadAcl)) {
      return; // The copy derives its permissions from this file.
    }
    if (Modes.restricts(step.attributes().mode() & READ, old.mode())
        || ((hadAcl || own.hasAcl())
            && moved.get().on(Side.REMOTE).isPresent()
            && !acl(moved.get().path()).equals(acl(step.path())))) {
      warn(
          step.path(),
          "keeps its permissions in the cluster, although it is replaced by "
              + moved.get().path()
              + ", which has others");
    }
  }

  /// Warns about entries that meet without a base, if only the local one is private.
  void checkUnion(Step step) {
    Item item = step.item();
    Attributes local = item.on(Side.LOCAL).attributes();
    Attributes remote = item.on(Side.REMOTE).attributes();
    boolean directory = item.on(Side.LOCAL).isDirectory();
    if (item.base().local().type() == item.on(Side.LOCAL).type()
        || local.hasOwner()
        || !pair.options().direction().modifies(Side.REMOTE)
        || !Modes.restricts(remote.mode() & (directory ? 011 : READ), local.mode())) {
      return;
    }
    if (remote.hasAcl()) {
      warnIfPrivate(item);
    } else {
      warn(
          item.path(),
          "is more private here (mode %03o) than in the cluster (%03o), where %s"
              .formatted(
                  local.mode(),
                  remote.mode() & 0777,
                  directory
                      ? "others can see its names and existing files; new files stay private"
                      : "others can read it and your later edits"));
    }
  }

  /// Returns the permissions that a new entry must lose, because its directories deny them on the
  /// source side only.
  private int hidden(Step step) throws IOException {
    String directory = TreePath.parent(step.path());
    return step.target() == Side.REMOTE && !defaults(directory).isEmpty()
        ? 0
        : reach(step.target(), directory).onlyAtTarget();
  }

  private Reach reach(Side target, String directory) throws IOException {
    Location location = new Location(target, directory);
    Reach known = directory.isEmpty() ? Reach.ALL : reaches.get(location);
    if (known == null) {
      Reach above = reach(target, TreePath.parent(directory));
      Entries entries = current(directory);
      Entry source = entries.on(target.other());
      Entry own = entries.on(target);
      if (tracker.isApplied(Step.Kind.MAKE_DIRECTORY, target, directory)) {
        own = pair.state().base(directory).on(target);
      }
      if (source.attributes().mode() != own.attributes().mode()) {
        own = pair.on(target).stat(directory); // This round may have changed it.
      }
      known =
          new Reach(
              above.source() & Modes.searchers(source.attributes().mode()),
              above.target() & Modes.searchers(own.attributes().mode()));
      reaches.put(location, known);
    }
    return known;
  }

  private Entries current(String path) throws IOException {
    Optional<Item> item = tree.find(path);
    return item.isPresent() ? item.get().current() : pair.state().base(path);
  }

  /// Returns whether a default ACL decides the permissions of an entry in the cluster.
  private boolean isShared(Item item) throws IOException {
    return !defaults(TreePath.parent(item.path())).isEmpty()
        || (item.on(Side.REMOTE).isDirectory() && !defaults(item.path()).isEmpty());
  }

  /// Returns the default ACL of a directory in the cluster.
  private List<AclEntry> defaults(String directory) throws IOException {
    List<AclEntry> known = defaults.get(directory);
    if (known == null) {
      boolean possible =
          directory.isEmpty()
              || current(directory).remote().attributes().hasAcl()
              || pair.state().base(directory).remote().attributes().hasAcl();
      known =
          possible
              ? pair.remote()
                  .permissions(directory)
                  .map(all -> all.metadata().defaultAcl())
                  .orElse(List.of())
              : List.of();
      defaults.put(directory, known);
    }
    return known;
  }

  private List<AclEntry> acl(String path) throws IOException {
    return pair.remote().permissions(path).map(all -> all.metadata().acl()).orElse(List.of());
  }

  /// Returns the widest mode that grants no user more than an entry's mode and ACL do.
  private int plainMode(Side side, String path, Entry entry) throws IOException {
    int mode = entry.attributes().mode() & 0777;
    if ((mode & Modes.SHARED) == 0 || (side == Side.REMOTE && !entry.attributes().hasAcl())) {
      return mode;
    }
    return pair.on(side)
        .permissions(path)
        .map(all -> FileAcls.modeWithoutAcl(mode & all.mode(), all.metadata().acl()))
        .orElse(mode);
  }

  /// Returns the widest mode that a default ACL permits. A mask follows the owning group's entry.
  private static int modeOf(List<AclEntry> acl) {
    int group = 0;
    int other = 0;
    for (AclEntry entry : acl) {
      switch (entry.tag()) {
        case OWNING_GROUP, MASK -> group = entry.permissions();
        case OTHER -> other = entry.permissions();
        default -> {}
      }
    }
    return Modes.OWNER | group << 3 | other;
  }

  /// Warns if the user has made a local entry more private than the umask does.
  private void warnIfPrivate(Item item) {
    int mode = item.on(Side.LOCAL).attributes().mode();
    if ((mode & READ) == 0 && (~pair.local().umask() & READ) != 0) {
      warn(
          item.path(),
          "is private here (mode %03o), but an ACL shares it in the cluster".formatted(mode));
    }
  }

  /// A warning about a directory stands for its entries.
  private void warn(String path, String message) {
    if (!TreePath.isWithinAny(path, warned) && warned.add(path)) {
      tracker.notice(path + ": " + message);
    }
  }
}
