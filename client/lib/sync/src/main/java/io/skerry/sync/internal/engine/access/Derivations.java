package io.skerry.sync.internal.engine.access;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.access.Restrictions.Mark;
import io.skerry.sync.internal.engine.move.Destinations;
import io.skerry.sync.internal.engine.pair.ContentHasher;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.plan.Departures;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import io.skerry.sync.internal.plan.Modes;
import io.skerry.sync.internal.plan.Permissions;
import io.skerry.sync.internal.plan.Step;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Passes [Restrictions] on to the local entries that derive from restricted ones. The marks are
/// stored before anything changes, because a later round may no longer know an entry's source.
public final class Derivations {
  private final PairContext pair;
  private final PassTracker tracker;
  private final ContentHasher reader;
  private final Restrictions restrictions;
  private final Set<String> failedOver;
  private final Set<String> closed = new HashSet<>();

  public Derivations(
      PairContext pair, PassTracker tracker, ContentHasher reader, Restrictions restrictions)
      throws IOException {
    this.pair = pair;
    this.tracker = tracker;
    this.reader = reader;
    this.restrictions = restrictions;
    failedOver = Set.copyOf(pair.state().lostChanges().keySet());
  }

  /// Follows renames and changes of mode, and returns the user's cluster entries that must be made
  /// private before the round continues: those that leave a private directory, and those whose
  /// privacy the cluster has lost.
  public Map<String, Entry> followInodes(ItemTree tree, Set<String> restored) throws IOException {
    Map<String, Entry> closing = new TreeMap<>();
    Departures departed = new Departures(tree, Side.LOCAL);
    for (Item item : tree.all()) {
      Entry local = item.on(Side.LOCAL);
      Entry remote = item.on(Side.REMOTE);
      if (!(local.isFile() || local.isDirectory()) || local.attributes().hasOwner()) {
        continue;
      }
      if (Permissions.wasChmodded(item, /* ownerOnly= */ false) || wasSharedInCluster(item)) {
        restrictions.lift(item.path());
      }
      Item origin = departed.originOf(item).orElse(null);
      if (origin != null) {
        Optional<Mark> mark = inherit(origin.path(), item, /* copied= */ false);
        if (mark.filter(Mark::isPrivate).isPresent()
            && origin.on(Side.LOCAL).isAbsent()
            && origin.on(Side.REMOTE).id() == origin.base().remote().id()) {
          closing.put(origin.path(), origin.on(Side.REMOTE));
        }
      } else if (isPrivateReplacement(item)) {
        restrictions.derive(item.path(), Mark.ofPrivate(local));
      } else if (item.base().local().type() != local.type()
          && Permissions.isDeliberate(local, pair.local().umask())
          && (local.isDirectory() || (remote.isFile() && !remote.foreign()))
          && (remote.attributes().mode() & (Attributes.ACL | Attributes.FROM_UMASK)) == 0
          && !restored.contains(item.path())
          && !restrictions.isSheltered(item.path(), "")) {
        restrictions.derive(item.path(), Mark.ofPrivate(local));
      }
    }
    for (Map.Entry<String, Mark> marked : restrictions.marks().entrySet()) {
      Mark mark = marked.getValue();
      if (mark.isUnbound()
          && mark.isPrivate()
          && (failedOver.contains(marked.getKey())
              || tree.find(marked.getKey()).filter(Derivations::isWritten).isPresent())) {
        restrictions
            .observed(marked.getKey())
            .filter(it -> mark.directory() ? it.isDirectory() : it.isFile())
            .ifPresent(it -> closing.put(marked.getKey(), it));
      }
    }
    closing.values().removeIf(it -> it.foreign() || Modes.isPrivate(it.attributes().mode()));
    closing.keySet().removeAll(closed);
    return closing;
  }

  /// Returns whether a watch has seen that an owner-only replacement is no mere draft of a save.
  private boolean isPrivateReplacement(Item item) {
    return Permissions.isReplaced(item)
        && Modes.isOwnerOnly(item.on(Side.LOCAL).attributes().mode())
        && !Modes.isOwnerOnly(item.base().local().attributes().mode())
        && !item.on(Side.REMOTE).foreign()
        && switch (pair.local().predecessor(item.path())) {
          case CLOSED -> true;
          case DELETED -> Permissions.isDeliberate(item.on(Side.LOCAL), pair.local().umask());
          case UNKNOWN -> false;
        };
  }

  private static boolean isWritten(Item item) {
    return item.on(Side.LOCAL).isPresent() && !item.on(Side.LOCAL).sameVersion(item.base().local());
  }

  private boolean wasSharedInCluster(Item item) {
    Entry before = item.base().remote();
    Entry now = item.on(Side.REMOTE);
    return (before.id() == now.id() || (before.isUnbound() && !now.foreign() && !isWritten(item)))
        && before.type() == now.type()
        && Modes.isPrivate(before.attributes().mode())
        && !Modes.isPrivate(now.attributes().mode())
        && !failedOver.contains(item.path());
  }

  /// Makes entries private, each at most once in a pass. If that fails, their marks stay lost.
  public void close(Map<String, Entry> entries) throws IOException {
    for (Map.Entry<String, Entry> open : entries.entrySet()) {
      Attributes old = open.getValue().attributes();
      var change = new Operation.SetAttributes(old.withMode(old.mode() & Modes.OWNER));
      closed.add(open.getKey());
      try {
        pair.apply(Side.REMOTE, open.getKey(), open.getValue(), change);
        Item item =
            new Item(open.getKey(), Entries.ABSENT, new Entries(open.getValue(), open.getValue()));
        tracker.changed(new Step(Step.Kind.ATTRIBUTES, Side.REMOTE, item));
        tracker.notice(open.getKey() + ": " + AccessResolver.PRIVATE_NOTICE);
      } catch (IOException e) {
        pair.describe(open.getKey(), e);
      }
    }
  }

  /// Follows copies, and files that were both moved and rewritten. A file that cannot be compared
  /// becomes UNKNOWN.
  public ItemTree followContent(ItemTree tree) throws IOException {
    if (restrictions.marks().isEmpty()) {
      return tree;
    }
    List<Item> written =
        tree.all().stream()
            .filter(item -> item.on(Side.LOCAL).isFile() && item.changed(Side.LOCAL))
            .toList();
    Destinations destinations = new Destinations(pair, reader, Side.LOCAL, written, item -> false);
    for (Item old : written.isEmpty() ? List.<Item>of() : tree.all()) {
      if (old.base().local().isFile()
          && old.changed(Side.LOCAL)
          && restrictions.covers(old.path())) {
        boolean remains = old.on(Side.LOCAL).isFile();
        for (Item item : successors(old, destinations, written)) {
          if (!item.path().equals(old.path())
              && !(remains && item.hasBase() && !hasMoved(item, old))) {
            inherit(old.path(), item, remains);
          }
        }
      }
    }
    List<Item> items =
        pair.parallel().map(List.copyOf(tree.all()), pair.threads(Side.LOCAL), this::followCopy);
    restrictions.store();
    return new ItemTree(items);
  }

  /// Returns whether the former file of one path is now at another.
  private static boolean hasMoved(Item from, Item to) {
    return from.base().local().id() != 0 && from.base().local().id() == to.on(Side.LOCAL).id();
  }

  /// If a file has vanished whose mode did not show its restriction, any new file in its directory
  /// may be its next version.
  private Collection<Item> successors(Item old, Destinations destinations, List<Item> written)
      throws IOException {
    Set<Item> similar = destinations.similarTo(old);
    if (!similar.isEmpty()
        || !old.on(Side.LOCAL).isAbsent()
        || !restrictions.marks().containsKey(old.path())
        || destinations.withInode(old).isPresent()
        || Permissions.isDeliberate(old.base().local(), pair.local().umask())) {
      return similar;
    }
    String directory = TreePath.parent(old.path());
    return written.stream()
        .filter(it -> !it.base().local().isFile() && TreePath.parent(it.path()).equals(directory))
        .toList();
  }

  /// Content that an unrestricted file has too is no secret.
  private Item followCopy(Item item) throws IOException {
    Entry file = item.on(Side.LOCAL);
    try {
      if (file.isFile()
          && item.changed(Side.LOCAL)
          && pair.state().hasLayoutOfSize(Side.LOCAL, file.size())) {
        Layout layout = reader.hash(Side.LOCAL, item.path(), file).layout();
        List<String> equal = pair.state().pathsWith(Side.LOCAL, layout);
        for (String path : equal) {
          if (path.equals(item.path()) || source(path, item, /* copied= */ true).isEmpty()) {
            return item;
          }
        }
        for (String path : equal) {
          inherit(path, item, /* copied= */ true);
        }
      }
      return item;
    } catch (IOException e) {
      return item.with(Side.LOCAL, tracker.unreadable(item.path(), e));
    }
  }

  private Optional<Mark> inherit(String from, Item to, boolean copied) throws IOException {
    Optional<Mark> mark = source(from, to, copied);
    if (mark.isPresent()) {
      restrictions.derive(to.path(), mark.get());
    }
    return mark;
  }

  /// Returns the restriction that an entry would lose by being at another path.
  private Optional<Mark> source(String from, Item to, boolean copied) throws IOException {
    Entry local = to.on(Side.LOCAL);
    for (String at = TreePath.parent(from);
        !TreePath.isWithin(to.path(), at);
        at = TreePath.parent(at)) {
      Mark mark = restrictions.marks().get(at);
      if (mark != null
          && mark.directory()
          && mark.hides()
          && !restrictions.isSheltered(to.path(), mark.permissions())) {
        return Optional.of(Mark.ofPrivate(local));
      }
    }
    return Optional.ofNullable(restrictions.marks().get(from))
        .filter(it -> it.directory() == local.isDirectory() && (!copied || it.hides()));
  }

  /// Restricts the copy that is about to keep the local version of a conflict.
  public void followConflict(Item item, String copy) throws IOException {
    restrictions.copy(item.path(), copy);
    if (Permissions.wasChmodded(item, /* ownerOnly= */ true)
        || (item.on(Side.REMOTE).isHidden() && item.hasBase())) {
      restrictions.derive(copy, Mark.ofPrivate(item.on(Side.LOCAL)));
    }
    restrictions.store();
  }
}
