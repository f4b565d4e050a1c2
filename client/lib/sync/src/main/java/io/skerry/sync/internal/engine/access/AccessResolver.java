package io.skerry.sync.internal.engine.access;

import io.skerry.client.AclEntry;
import io.skerry.client.FileAcls;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Predecessor;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.ConflictRegistry;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.plan.ConflictName;
import io.skerry.sync.internal.plan.Departures;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import io.skerry.sync.internal.plan.Modes;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.Permissions;
import io.skerry.sync.internal.plan.Step;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Gathers the facts from which [Permissions] decides, and tells the user about results that the
/// local mode does not show. Thread-safe between calls of [#startRound].
public final class AccessResolver {
  static final String PRIVATE_NOTICE =
      "is private in the cluster, because it is or derives from a restricted entry; chmod g+rX"
          + " shares it";

  /// Ends the name of a draft that exists long enough to be uploaded before it is renamed.
  private static final String DRAFT_SUFFIX = "(~|\\.(new|part|partial|crswap|tmp[^/]*))";

  private final PairContext pair;
  private final PassTracker tracker;
  private final Restrictions restrictions;
  private final Set<String> uploaded = ConcurrentHashMap.newKeySet();
  private final Set<String> warned = ConcurrentHashMap.newKeySet();
  private final Map<String, Entries> restored = new ConcurrentHashMap<>();
  private final Map<String, Entries> directories = new ConcurrentHashMap<>();
  private @Nullable Set<String> linkedFiles;
  private ItemTree tree = new ItemTree(List.of());
  private Departures departed = new Departures(tree, Side.LOCAL);

  public AccessResolver(PairContext pair, PassTracker tracker, Restrictions restrictions) {
    this.pair = pair;
    this.tracker = tracker;
    this.restrictions = restrictions;
  }

  public void startRound(ItemTree scanned) {
    tree = scanned;
    departed = new Departures(scanned, Side.LOCAL);
    directories.clear();
    uploaded.clear();
  }

  /// Returns the paths that this round has tried to upload with a restriction.
  public Set<String> uploaded() {
    return uploaded;
  }

  /// Notes that an entry loses its base in order to undo its deletion, and keeps its permissions.
  public void restores(Item item) {
    restored.put(item.path(), item.base());
  }

  public Set<String> restored() {
    return restored.keySet();
  }

  /// Returns whether a local entry has a restriction that the cluster does not enforce.
  public boolean isWithheld(Item item) throws IOException {
    return restrictions.isLost(item);
  }

  /// Returns the attributes to request from the target of a step.
  public Attributes attributes(Step planned) throws IOException {
    String path = planned.path();
    if (planned.attributes().hasOwner() || planned.source().type() == Entry.Type.LINK) {
      return planned.attributes();
    }
    Entries base =
        planned.item().hasBase()
            ? planned.item().base()
            : restored.getOrDefault(path, Entries.ABSENT);
    Step step =
        new Step(planned.kind(), planned.target(), new Item(path, base, planned.item().current()));
    Permissions.Facts facts = facts(step);
    Attributes result = Permissions.of(step, facts);
    if (step.target() == Side.REMOTE
        && (Modes.isPrivate(result.mode()) || result.hasOwner())
        && (!restrictions.isSheltered(path, "") || restrictions.marks().containsKey(path))) {
      uploaded.add(path);
    }
    explain(step, facts, result.mode());
    return result;
  }

  private Permissions.Facts facts(Step step) throws IOException {
    Item item = step.item();
    Entry local = item.on(Side.LOCAL);
    boolean up = step.target() == Side.REMOTE;
    boolean creates = step.expected().type() != step.source().type();
    List<AclEntry> inherited = up ? restrictions.defaults(TreePath.parent(item.path())) : List.of();
    Optional<String> origin = departed.originOf(item).map(Item::path);
    boolean moved = isMoved(item, origin);
    Optional<String> model = Optional.empty();
    if (up && creates && !item.hasBase()) {
      model = origin.isPresent() ? origin : contested(item.path());
    } else if (up && !creates && moved) {
      model = Optional.of(item.path());
    }
    Optional<Permissions.Model> found =
        model.isPresent() ? model(model.get(), step) : Optional.empty();
    boolean enforced =
        creates && found.isPresent() && restrictions.isEnforcedBy(item.path(), model.orElseThrow());
    if (creates && !inherited.isEmpty() && !enforced) {
      found =
          found.map(it ->
              new Permissions.Model(
                  Attributes.NONE.withMode(it.remote().mode() & ~Attributes.ACL), it.localMode()));
    }
    boolean keepsMode =
        !creates
            && step.source().attributes().mode()
                == item.base().on(step.target().other()).attributes().mode();
    return new Permissions.Facts(
        pair.local().umask(),
        keepsMode ? step.source().attributes().mode() & 0777 : plainMode(step),
        inherited.isEmpty() && (creates || !item.hasBase()) ? unreachable(step) : 0,
        inherited.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Modes.permittedBy(inherited)),
        up && !enforced && restrictions.isLost(item),
        moved,
        Permissions.isReplaced(item)
            && local.attributes().mode() == Permissions.DRAFT_MODE
            && local.attributes().mode() != item.base().local().attributes().mode()
            && (item.base().remote().attributes().hasAcl() || pair.remote().isShared(item.path())),
        found);
  }

  /// A save writes a draft or a conflict copy of the file, and is no older than what it replaces.
  private boolean isMoved(Item item, Optional<String> origin) throws IOException {
    if (origin.isEmpty()) {
      return Permissions.isReplaced(item)
          && (item.on(Side.LOCAL).attributes().mtime() < item.base().local().attributes().mtime()
              || pair.local().wasPlacedAfterWriting(item.path())
              || (pair.local().predecessor(item.path()) == Predecessor.DELETED
                  && linkedFiles().contains(item.path())));
    }
    return !Permissions.isReplaced(item)
        || !(ConflictName.original(origin.get()).equals(Optional.of(item.path()))
            || origin.get().matches(Pattern.quote(item.path()) + DRAFT_SUFFIX));
  }

  private synchronized Set<String> linkedFiles() throws IOException {
    if (linkedFiles == null) {
      linkedFiles = pair.remote().linkedFiles();
    }
    return linkedFiles;
  }

  private Optional<String> contested(String copy) throws IOException {
    Optional<String> original = ConflictName.original(copy);
    return original.isEmpty()
        ? original
        : Optional.of(
            pair.state()
                .properties(ConflictRegistry.LOCAL_COPIES)
                .getOrDefault(copy, original.get()));
  }

  private Optional<Permissions.Model> model(String path, Step step) throws IOException {
    Item item = item(path);
    Entry remote = item.on(Side.REMOTE);
    if (remote.type() == Entry.Type.UNKNOWN
        && !path.equals(step.path())
        && !tracker.hadProblem(path)) {
      throw new IOException("the permissions of " + path + ", from which it derives, are unknown");
    }
    boolean agreed = item.base().local().type() == remote.type();
    // A conflict copy takes over the ACL of its original even if that has lost its base.
    boolean restricts = remote.attributes().hasAcl() && !path.equals(step.path());
    if (remote.type() != step.source().type() || !(agreed || restricts)) {
      return Optional.empty();
    }
    // This round may have changed the mode.
    Attributes all = pair.remote().permissions(path).orElse(remote.attributes());
    int special = remote.isDirectory() ? all.mode() & 03000 : 0;
    return Optional.of(
        new Permissions.Model(
            all.withMode(remote.attributes().mode() | special),
            agreed ? item.base().local().attributes().mode() : remote.attributes().mode() & 0777));
  }

  private Item item(String path) throws IOException {
    Entries base = pair.state().base(path);
    return tree.find(path).orElse(new Item(path, base, base));
  }

  private int plainMode(Step step) throws IOException {
    int mode = step.source().attributes().mode() & 0777;
    if (Modes.isOwnerOnly(mode)
        || (step.target() == Side.LOCAL && !step.source().attributes().hasAcl())) {
      return mode;
    }
    return pair.on(step.target().other())
        .permissions(step.path())
        .map(all -> FileAcls.modeWithoutAcl(mode & all.mode(), all.metadata().acl()))
        .orElse(mode);
  }

  private int unreachable(Step step) throws IOException {
    int source = Modes.SHARED;
    int target = Modes.SHARED;
    for (String at = TreePath.parent(step.path()); !at.isEmpty(); at = TreePath.parent(at)) {
      Entries entries = directories.get(step.target() + at);
      if (entries == null) {
        boolean created = tracker.isApplied(Step.Kind.MAKE_DIRECTORY, step.target(), at);
        entries = created ? pair.state().base(at) : item(at).current();
        if (entries.local().attributes().mode() != entries.remote().attributes().mode()) {
          // This round may have changed it.
          entries = entries.with(step.target(), pair.on(step.target()).stat(at));
        }
        directories.put(step.target() + at, entries);
      }
      source &= Modes.searchers(entries.on(step.target().other()).attributes().mode());
      target &= Modes.searchers(entries.on(step.target()).attributes().mode());
    }
    return target & ~source;
  }

  /// Returns whether a move must be repeated as a copy, to keep a restriction or to inherit the
  /// default ACL of its new directory.
  public boolean needsCopy(Move move) throws IOException {
    Entry entry = move.from().on(Side.REMOTE);
    if (move.target() == Side.LOCAL
        || move.isDone()
        || entry.attributes().hasOwner()
        || entry.type() == Entry.Type.LINK) {
      return false;
    }
    String parent = TreePath.parent(move.to().path());
    while (!parent.isEmpty() && !item(parent).on(Side.REMOTE).isDirectory()) {
      parent = TreePath.parent(parent); // It is about to be created, and will inherit too.
    }
    List<AclEntry> next = restrictions.defaults(parent);
    return restrictions.forbids(move)
        || (!next.isEmpty()
            && !next.equals(restrictions.defaults(TreePath.parent(move.from().path())))
            && !restrictions.marks().containsKey(move.to().path()));
  }

  private void explain(Step step, Permissions.Facts facts, int mode) throws IOException {
    int source = step.source().attributes().mode();
    boolean up = step.target() == Side.REMOTE;
    if (facts.withheld() && step.kind() != Step.Kind.ATTRIBUTES) {
      if (!Permissions.isDeliberate(step.source(), facts.umask())) {
        warn(step.path(), PRIVATE_NOTICE);
      }
    } else if (step.expected().type() == step.source().type()
        && (step.kind() == Step.Kind.COPY || Permissions.isReplaced(step.item()))
        && ((mode | source) & Attributes.NO_MODE) == 0
        && (mode & (Attributes.ACL | Attributes.FROM_UMASK)) == 0
        && Modes.restricts(mode & (step.source().isFile() ? 044 : 055), source & ~unreachable(step))
        && (Permissions.isDeliberate(step.item().on(Side.LOCAL), facts.umask())
            || !pair.remote().isShared(step.path()))) {
      warn(
          step.path(),
          "keeps mode %03o %s, although it has %03o %s; use chmod to restrict it"
              .formatted(
                  mode & 0777,
                  up ? "in the cluster" : "here",
                  source & 0777,
                  up ? "here" : "in the cluster"));
    }
  }

  /// A warning about a directory stands for its entries.
  private void warn(String path, String message) {
    if (!TreePath.isWithinAny(path, warned) && warned.add(path)) {
      tracker.notice(path + ": " + message);
    }
  }
}
