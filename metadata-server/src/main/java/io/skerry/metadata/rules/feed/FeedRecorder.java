package io.skerry.metadata.rules.feed;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.FeedBatch.Kind;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.InodeExtras;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Generates the change feed events of a batch (ADR 0038). Events are derived from row changes, so
/// commands do not emit them and cannot omit them.
public final class FeedRecorder {
  private final Map<Integer, FeedWriter> pens = new TreeMap<>();

  /// An existing inode whose data or attributes changed.
  private record Changed(Kind kind, Inode inode) {}

  /// Records the events of a command that is about to be merged into the batch.
  ///
  /// @param overlay the command's changes
  /// @param before the state before the command
  public void add(Overlay own, StateReader before, DentryChanges entries, String who) {
    Map<RowKey<?>, Optional<Row>> inodes = own.changed(Table.INODE);
    if (inodes.isEmpty()) {
      return;
    }
    Set<InodeId> born = born(before, entries);
    List<Changed> changed = changed(own, before, entries, born);
    for (Dentry entry : entries.gone()) {
      if (sameChild(entries.come(), entry).isEmpty()) {
        pen(entry.namespace()).removed(own, entry, who);
      }
    }
    for (Dentry entry : entries.come()) {
      boolean created =
          born.contains(entry.child()) || (entries.gone().isEmpty() && nameless(before, entry));
      come(own, entries, entry, created ? Kind.CREATED : Kind.LINKED, who);
    }
    changed.forEach(one -> pen(one.inode().namespace()).changed(own, one.kind(), one.inode(), who));
  }

  /// Returns whether the inode had no links, as in the trash. Watchers see linking it as a
  /// creation.
  private static boolean nameless(StateReader before, Dentry entry) {
    return before
        .get(Inode.key(entry.namespace(), entry.child()))
        .filter(inode -> inode.links() == 0)
        .isPresent();
  }

  private FeedWriter pen(int namespace) {
    return pens.computeIfAbsent(namespace, FeedWriter::new);
  }

  /// @param kindIfNew the event kind to use unless the entry was renamed
  private void come(Overlay own, DentryChanges entries, Dentry entry, Kind fresh, String who) {
    Optional<Dentry> from = sameChild(entries.gone(), entry);
    Kind kind = fresh;
    if (from.isPresent()) {
      kind = taken(entries.come(), from.get()) ? Kind.EXCHANGED : Kind.MOVED;
    }
    pen(entry.namespace()).come(own, kind, entry, from, who);
  }

  private static Optional<Dentry> sameChild(List<Dentry> entries, Dentry entry) {
    for (Dentry other : entries) {
      if (other.child().equals(entry.child())) {
        return Optional.of(other);
      }
    }
    return Optional.empty();
  }

  private static boolean taken(List<Dentry> come, Dentry gone) {
    for (Dentry entry : come) {
      if (entry.parent().equals(gone.parent()) && entry.name().equals(gone.name())) {
        return true;
      }
    }
    return false;
  }

  /// Returns the newly created inodes. IDs are sequential, so comparing with the counter avoids
  /// looking up nonexistent rows.
  private static Set<InodeId> born(StateReader before, DentryChanges entries) {
    Set<InodeId> born = new LinkedHashSet<>();
    if (entries.come().isEmpty()) {
      return born;
    }
    int namespace = entries.come().get(0).namespace();
    long last =
        before.get(Counter.key(Counter.Kind.INODE, namespace)).map(Counter::last).orElse(0L);
    for (Dentry entry : entries.come()) {
      if (entry.child().value() > last) {
        born.add(entry.child());
      }
    }
    return born;
  }

  private List<Changed> changed(
      Overlay own, StateReader before, DentryChanges entries, Set<InodeId> born) {
    Set<InodeId> busy = new LinkedHashSet<>();
    entries.gone().forEach(entry -> busy.add(entry.parent()));
    entries.come().forEach(entry -> busy.add(entry.parent()));
    boolean attributes = !own.changed(Table.EXTENDED_ATTRIBUTE).isEmpty();
    List<Changed> changed = new ArrayList<>();
    for (Optional<Row> row : own.changed(Table.INODE).values()) {
      if (row.isEmpty()) {
        continue;
      }
      Inode now = (Inode) row.get();
      FeedWriter pen = pen(now.namespace());
      pen.at(now.times().ctimeNanos());
      Optional<Inode> was = born.contains(now.id()) ? Optional.empty() : before.get(now.key());
      if (was.isPresent()) {
        if (now.directory() && !alike(was.get(), now)) {
          pen.changed(now.id());
        }
        kind(was.get(), now, busy.contains(now.id()), attributes)
            .ifPresent(kind -> changed.add(new Changed(kind, now)));
      }
    }
    return changed;
  }

  /// Returns whether the directory fields that the feed records are unchanged.
  private static boolean alike(Inode was, Inode now) {
    return was.parent() == now.parent()
        && was.extras().name().equals(now.extras().name())
        && was.ownership().equals(now.ownership())
        && was.extras().acl() == now.extras().acl()
        && (was.links() == 0) == (now.links() == 0);
  }

  /// @param entriesChanged whether the inode is a directory whose timestamps changed because its
  ///   entries did
  /// @param attributes whether the command changed extended attributes
  private static Optional<Kind> kind(Inode was, Inode now, boolean busy, boolean attributes) {
    if (was.version() != now.version()) {
      return Optional.of(Kind.CONTENT);
    }
    InodeExtras old = was.extras();
    InodeExtras extras = now.extras();
    boolean rights =
        !was.ownership().equals(now.ownership())
            || old.acl() != extras.acl()
            || old.defaultAcl() != extras.defaultAcl();
    boolean times =
        !busy
            && (was.times().atimeNanos() != now.times().atimeNanos()
                || was.times().mtimeNanos() != now.times().mtimeNanos());
    return rights || times || attributes ? Optional.of(Kind.ATTRIBUTES) : Optional.empty();
  }

  /// Returns the row changes that store the events recorded so far.
  ///
  /// @param state the state including the batch's changes
  public List<Change> changes(StateReader state) {
    List<Change> counters = new ArrayList<>();
    List<Change> batches = new ArrayList<>();
    pens.forEach(
        (namespace, pen) -> {
          if (pen.events() > 0) {
            long known =
                state.get(Counter.key(Counter.Kind.FEED, namespace)).map(Counter::last).orElse(0L);
            long last = known + pen.events();
            counters.add(new Change.Put(new Counter(Counter.Kind.FEED, namespace, last)));
            batches.add(new Change.Put(pen.batch(last)));
          }
        });
    counters.addAll(batches);
    return counters;
  }
}
