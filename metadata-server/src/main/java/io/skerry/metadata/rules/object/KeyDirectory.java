package io.skerry.metadata.rules.object;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.DeletedDentry;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.object.DeleteMarker;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.rules.share.Restrictions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/// The directories that hold the keys below one prefix: the live one and, if versions are of
/// interest, the deleted ones that had its path. Serves one request. Not thread-safe.
public final class KeyDirectory {
  private static final int LIST = Permissions.READ | Permissions.EXECUTE;

  /// Bounds the deleted directories with one path that are searched, newest first.
  private static final int MAX_DELETED = 256;

  private final Context context;
  private final Optional<Inode> live;
  private final List<InodeId> deleted;

  private record Context(
      StateReader state,
      Caller caller,
      PathWalk walk,
      HistoryPermissions permissions,
      int namespace,
      InodeId bucket,
      boolean history) {}

  /// A name that is or was in use.
  ///
  /// @param live its entry in the live directory
  /// @param versioned whether it has permanent versions or delete markers
  public record Entry(Name name, Optional<Dentry> live, boolean versioned) {
    public Optional<Dentry> file() {
      return live.filter(it -> it.type() == FileType.REGULAR);
    }
  }

  /// @param more whether further names may follow
  public record Page(List<Entry> entries, boolean more) {}

  private KeyDirectory(Context context, Optional<Inode> live, List<InodeId> deleted) {
    this.context = context;
    this.live = live;
    this.deleted = deleted;
  }

  /// @param history whether to include deleted directories and the names of versions
  public static KeyDirectory of(StateReader state, Caller caller, Inode bucket, boolean history) {
    var context =
        new Context(
            HistoryView.of(state),
            caller,
            new PathWalk(state, caller),
            new HistoryPermissions(state, caller),
            bucket.namespace(),
            bucket.id(),
            history && bucket.id().isLive());
    return new KeyDirectory(context, Optional.of(bucket), List.of());
  }

  public Optional<Inode> live() {
    return live;
  }

  /// Returns the directories that the caller may search.
  List<InodeId> ids() {
    return Stream.concat(live.map(Inode::id).stream(), deleted.stream()).toList();
  }

  /// Returns a subdirectory after checking search permission.
  public Optional<KeyDirectory> lookUp(Name name) throws RejectedException {
    return child(name, live.isEmpty() ? Optional.empty() : context.walk().entry(live.get(), name));
  }

  /// Returns a subdirectory that [#list] would show, given that it has succeeded.
  public Optional<KeyDirectory> listedChild(Name name) {
    try {
      return lookUp(name);
    } catch (RejectedException e) {
      return Optional.empty(); // the caller sees only the routes to its shares here
    }
  }

  /// Returns a subdirectory of a directory that has been listed.
  ///
  /// @param entry the name's entry in the live directory
  public Optional<KeyDirectory> child(Name name, Optional<Dentry> entry) {
    Optional<Inode> directory = entry.filter(ObjectPath::isSubdirectory).map(context.walk()::inode);
    List<InodeId> former =
        !context.history()
            ? List.of()
            : ids().stream()
                .flatMap(parent -> deletedChildren(parent, name))
                .distinct()
                .limit(MAX_DELETED)
                .filter(it -> context.permissions().canSearch(context.namespace(), it))
                .toList();
    return directory.isEmpty() && former.isEmpty()
        ? Optional.empty()
        : Optional.of(new KeyDirectory(context, directory, former));
  }

  /// A deleted directory keeps its entries while it is in the trash or waiting to be purged.
  private Stream<InodeId> deletedChildren(InodeId parent, Name name) {
    Optional<Dentry> kept =
        deleted.contains(parent)
            ? context
                .state()
                .get(Dentry.key(context.namespace(), parent, name))
                .filter(ObjectPath::isSubdirectory)
            : Optional.empty();
    return Stream.concat(
        kept.map(Dentry::child).stream(),
        context
            .state()
            .scan(DeletedDentry.of(context.namespace(), parent.value(), name), MAX_DELETED)
            .stream()
            .map(DeletedDentry::child));
  }

  /// Returns names in byte order, after checking that the caller may list them.
  ///
  /// @param from the inclusive lower bound, which need not be valid UTF-8
  /// @param limit the number of rows to read from each table
  public Page list(byte[] from, int limit) throws RejectedException {
    if (live.isPresent() && context.walk().isRouteOnly(live.get())) {
      return new Page(
          context.walk().routeEntries(live.get()).stream()
              .filter(it -> Arrays.compareUnsigned(it.name().utf8(), from) >= 0)
              .map(it -> new Entry(it.name(), Optional.of(it), false))
              .toList(),
          false);
    }
    if (live.filter(this::isWithheld).isPresent()) {
      return new Page(List.of(), false);
    }
    List<Page> pages = new ArrayList<>();
    int namespace = context.namespace();
    if (live.isPresent()) {
      context.walk().requireRole(live.get(), NamespaceRole.READER);
      Permissions.require(context.state(), context.caller(), live.get(), LIST);
      pages.add(
          scan(
              Dentry.of(namespace, live.get().id()),
              from,
              limit,
              it -> new Entry(it.name(), Optional.of(it), false)));
    }
    for (InodeId id : context.history() ? ids() : List.<InodeId>of()) {
      if (deleted.contains(id)) {
        if (!context.permissions().isAllowedNow(namespace, id, LIST)) {
          continue;
        }
        pages.add(scan(Dentry.of(namespace, id), from, limit, it -> past(it.name(), false)));
      }
      pages.add(
          scan(DeletedDentry.of(namespace, id.value()), from, limit, it -> past(it.name(), false)));
      pages.add(
          scan(DeleteMarker.of(namespace, id), from, limit, it -> past(it.name().name(), true)));
      pages.add(
          scan(
              RestorePointIndex.objectVersions(namespace, id),
              from,
              limit,
              it -> past(it.toVersionName().name(), true)));
    }
    return pages.size() == 1 ? pages.getFirst() : merge(pages);
  }

  /// Returns whether a subdirectory's owner has withheld it from a share. For the members, its keys
  /// are not part of the bucket.
  private boolean isWithheld(Inode directory) {
    StateReader state = context.state();
    return !directory.id().equals(context.bucket())
        && !Permissions.isOwnerOrSuperuser(context.caller(), directory)
        && !Restrictions.of(state, directory).equals(Restrictions.NONE)
        && !Permissions.isAllowed(state, context.caller(), directory, LIST)
        && ShareCoverage.of(state, directory).isShared();
  }

  private static Entry past(Name name, boolean versioned) {
    return new Entry(name, Optional.empty(), versioned);
  }

  private <R extends Row> Page scan(
      RowRange<R> range, byte[] from, int limit, Function<R, Entry> entry) {
    List<R> rows = context.state().scan(range.fromSuffix(from), limit);
    return new Page(rows.stream().map(entry).toList(), rows.size() == limit);
  }

  /// Merges pages up to the first name after which one of them may be incomplete.
  private static Page merge(List<Page> pages) {
    Optional<Name> last =
        pages.stream()
            .filter(Page::more)
            .map(it -> it.entries().getLast().name())
            .min(Comparator.naturalOrder());
    SortedMap<Name, Entry> merged = new TreeMap<>();
    pages.stream()
        .flatMap(it -> it.entries().stream())
        .filter(it -> last.isEmpty() || it.name().compareTo(last.get()) <= 0)
        .forEach(it ->
            merged.merge(
                it.name(),
                it,
                (first, second) ->
                    new Entry(
                        first.name(),
                        first.live().or(second::live),
                        first.versioned() || second.versioned())));
    return new Page(List.copyOf(merged.values()), last.isPresent());
  }

  /// Returns the history of a name in this directory.
  ///
  /// @param current the file that has the name
  public KeyHistory history(Name name, Optional<Inode> current) {
    return new KeyHistory(
        context.state(),
        context.namespace(),
        ids().stream().map(it -> new VersionName(it, name)).toList(),
        current);
  }
}
