package io.skerry.metadata.rules.feed;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.feed.Author;
import io.skerry.metadata.model.feed.FeedBatch.Cause;
import io.skerry.metadata.model.feed.FeedBatch.Kind;
import io.skerry.metadata.model.feed.FeedBatch.Prior;
import io.skerry.metadata.model.feed.FeedTimeline;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Generates the change feed events of a batch (ADR 0025). Events are derived from row changes, so
/// commands do not emit them and cannot omit them.
public final class FeedRecorder {
  private final Map<Integer, FeedWriter> writers = new TreeMap<>();

  /// An existing inode whose data or attributes changed.
  private record Changed(Kind kind, Inode previous, Inode inode) {}

  /// Records the events of a command that is about to be merged into the batch.
  ///
  /// @param overlay the command's changes
  /// @param before the state before the command
  public void add(Overlay overlay, StateReader before, DentryChanges entries, Cause request) {
    Map<RowKey<?>, Optional<Row>> inodes = overlay.changed(Table.INODE);
    if (inodes.isEmpty()) {
      return;
    }
    boolean reversible = before.hasFormat(FormatLevel.RELEASE_0_2);
    Cause cause = reversible ? request : new Cause(request.principal(), Author.UNKNOWN, 0);
    Set<InodeId> newInodes = newInodes(before, entries);
    List<Changed> changed = modifiedInodes(overlay, before, entries, newInodes);
    for (Dentry entry : entries.removed()) {
      if (sameChild(entries.added(), entry).isEmpty()) {
        boolean replaced = sameName(entries.added(), entry).isPresent();
        Prior prior = reversible ? beforeRemoval(overlay, before, entry) : Prior.NONE;
        writerFor(entry.namespace()).removed(overlay, entry, cause, replaced, prior);
      }
    }
    for (Dentry entry : whiteoutsLast(entries)) {
      boolean created = newInodes.contains(entry.child()) || wasUnlinked(before, entry);
      recordAdded(overlay, entries, entry, created ? Kind.CREATED : Kind.LINKED, cause);
    }
    changed.forEach(change ->
        writerFor(change.inode().namespace())
            .changed(
                overlay,
                change.kind(),
                change.inode(),
                cause,
                reversible ? prior(change) : Prior.NONE));
  }

  private static Prior beforeRemoval(Overlay overlay, StateReader before, Dentry entry) {
    long trash = 0;
    for (Optional<Row> row : overlay.changed(Table.TRASH).values()) {
      if (row.orElse(null) instanceof TrashedInode it && it.inode().equals(entry.child())) {
        trash = it.number();
      }
    }
    Inode removed = before.get(entry.childKey()).orElseThrow();
    return new Prior(removed.version(), isEmpty(removed), trash, /* permissions= */ false);
  }

  private static Prior prior(Changed change) {
    Inode previous = change.previous();
    return change.kind() == Kind.CONTENT
        ? new Prior(previous.version(), isEmpty(previous), 0, /* permissions= */ false)
        : new Prior(0, /* empty= */ false, 0, !samePermissions(previous, change.inode()));
  }

  private static boolean isEmpty(Inode inode) {
    return (inode.isDirectory() ? inode.children() : inode.size()) == 0;
  }

  /// A move changes an inode's offer, which is not a change of its own.
  private static boolean samePermissions(Inode previous, Inode current) {
    return previous.ownership().equals(current.ownership())
        && previous.extras().acl() == current.extras().acl()
        && previous.extras().defaultAcl() == current.extras().defaultAcl()
        && previous.sharing().grants().equals(current.sharing().grants());
  }

  /// Orders the added entries so that a move precedes a new entry under its former name.
  private static List<Dentry> whiteoutsLast(DentryChanges entries) {
    List<Dentry> ordered = new ArrayList<>(entries.added());
    ordered.sort(
        Comparator.comparing(entry ->
            entry.type() == FileType.CHARACTER_DEVICE
                && sameName(entries.removed(), entry).isPresent()));
    return ordered;
  }

  /// Returns whether the inode had no links, as in the trash, or was only a reserved ID. Watchers
  /// see linking it as a creation.
  private static boolean wasUnlinked(StateReader before, Dentry entry) {
    return before.get(entry.childKey()).filter(inode -> inode.links() > 0).isEmpty();
  }

  private FeedWriter writerFor(int namespace) {
    return writers.computeIfAbsent(namespace, FeedWriter::new);
  }

  /// @param kindIfNew the event kind to use unless the entry was renamed
  private void recordAdded(
      Overlay overlay, DentryChanges entries, Dentry entry, Kind kindIfNew, Cause cause) {
    Optional<Dentry> from = sameChild(entries.removed(), entry);
    Kind kind = kindIfNew;
    if (from.isPresent()) {
      boolean swapped =
          sameName(entries.added(), from.get())
              .flatMap(successor -> sameChild(entries.removed(), successor))
              .isPresent();
      kind = swapped ? Kind.EXCHANGED : Kind.MOVED;
    }
    writerFor(entry.namespace()).added(overlay, kind, entry, from, cause);
  }

  private static Optional<Dentry> sameChild(List<Dentry> entries, Dentry entry) {
    for (Dentry other : entries) {
      if (other.child().equals(entry.child())) {
        return Optional.of(other);
      }
    }
    return Optional.empty();
  }

  private static Optional<Dentry> sameName(List<Dentry> entries, Dentry entry) {
    for (Dentry other : entries) {
      if (other.parent().equals(entry.parent()) && other.name().equals(entry.name())) {
        return Optional.of(other);
      }
    }
    return Optional.empty();
  }

  /// Returns the newly created inodes. IDs are sequential, so comparing with the counter avoids
  /// looking up nonexistent rows.
  private static Set<InodeId> newInodes(StateReader before, DentryChanges entries) {
    Set<InodeId> newInodes = new LinkedHashSet<>();
    if (entries.added().isEmpty()) {
      return newInodes;
    }
    int namespace = entries.added().get(0).namespace();
    long last = before.counter(Counter.Kind.INODE, namespace);
    for (Dentry entry : entries.added()) {
      if (entry.child().value() > last) {
        newInodes.add(entry.child());
      }
    }
    return newInodes;
  }

  private List<Changed> modifiedInodes(
      Overlay overlay, StateReader before, DentryChanges entries, Set<InodeId> newInodes) {
    Set<InodeId> modifiedParents = new LinkedHashSet<>();
    entries.removed().forEach(entry -> modifiedParents.add(entry.parent()));
    entries.added().forEach(entry -> modifiedParents.add(entry.parent()));
    boolean attributes = !overlay.changed(Table.EXTENDED_ATTRIBUTE).isEmpty();
    List<Changed> changed = new ArrayList<>();
    for (Optional<Row> row : overlay.changed(Table.INODE).values()) {
      if (row.isEmpty()) {
        continue;
      }
      Inode current = (Inode) row.get();
      FeedWriter writer = writerFor(current.namespace());
      writer.advanceTime(current.times().ctimeNanos());
      Optional<Inode> previous =
          newInodes.contains(current.id()) ? Optional.empty() : before.get(current.key());
      if (previous.isPresent()) {
        if (current.isDirectory() && !sameSnapshot(previous.get(), current)) {
          writer.changed(current.id());
        }
        kind(previous.get(), current, modifiedParents.contains(current.id()), attributes)
            .ifPresent(kind -> changed.add(new Changed(kind, previous.get(), current)));
      }
    }
    return changed;
  }

  /// Returns whether the directory fields that the feed records are unchanged.
  private static boolean sameSnapshot(Inode previous, Inode current) {
    return previous.parent() == current.parent()
        && previous.extras().name().equals(current.extras().name())
        && previous.ownership().equals(current.ownership())
        && previous.extras().acl() == current.extras().acl()
        && (previous.links() == 0) == (current.links() == 0);
  }

  /// @param entriesChanged whether the inode is a directory whose timestamps changed because its
  ///   entries did
  /// @param attributes whether the command changed extended attributes
  private static Optional<Kind> kind(
      Inode previous, Inode current, boolean entriesChanged, boolean attributes) {
    if (previous.links() == 0) {
      return Optional.empty(); // still invisible, or reported as created
    }
    if (previous.version() != current.version()) {
      return Optional.of(Kind.CONTENT);
    }
    InodeExtras old = previous.extras();
    InodeExtras extras = current.extras();
    boolean permissions =
        !samePermissions(previous, current)
            || !old.sharing().withSaves(extras.sharing().saves()).equals(extras.sharing());
    boolean times =
        !entriesChanged
            && (previous.times().atimeNanos() != current.times().atimeNanos()
                || previous.times().mtimeNanos() != current.times().mtimeNanos());
    boolean settings =
        !old.limits().equals(extras.limits())
            || previous.object().versioning() != current.object().versioning()
            || previous.object().kind() != current.object().kind();
    return permissions || times || ((attributes || settings) && !entriesChanged)
        ? Optional.of(Kind.ATTRIBUTES)
        : Optional.empty();
  }

  /// Returns the row changes that store the events recorded so far.
  ///
  /// @param state the state including the batch's changes
  /// @param timeline identifies this server process; 0 continues the current timeline
  public List<Change> changes(StateReader state, long timeline) {
    List<Change> counters = new ArrayList<>();
    List<Change> batches = new ArrayList<>();
    writers.forEach((namespace, writer) -> {
      if (writer.eventCount() > 0) {
        long previousLast = state.counter(Counter.Kind.FEED, namespace);
        long last = previousLast + writer.eventCount();
        counters.add(new Change.Put(new Counter(Counter.Kind.FEED, namespace, last)));
        batches.add(new Change.Put(writer.batch(last)));
        long previous = state.counter(Counter.Kind.FEED_TIMELINE, namespace);
        if (timeline != 0 && timeline != previous) {
          counters.add(
              new Change.Put(new Counter(Counter.Kind.FEED_TIMELINE, namespace, timeline)));
          batches.add(new Change.Put(new FeedTimeline(namespace, previous, previousLast)));
        }
      }
    });
    counters.addAll(batches);
    return counters;
  }
}
