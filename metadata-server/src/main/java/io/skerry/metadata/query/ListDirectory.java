package io.skerry.metadata.query;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.path.ShareLinkPaths;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Lists one page of a directory's entries, in byte order of their names.
///
/// @param after the last name of the previous page; empty for the first page
/// @param limit page size, capped at {@link #MAX_LIMIT}
/// @param namesOnly whether the response will omit attributes
public record ListDirectory(
    Caller caller, FileTarget target, Optional<Name> after, int limit, boolean namesOnly) {
  public static final int MAX_LIMIT = 4096;

  /// A name and its inode.
  public record Entry(Name name, Inode inode) {}

  /// Consecutive entries.
  ///
  /// @param more whether further entries follow
  public record Page(List<Entry> entries, boolean more) {}

  public Page execute(StateReader state) throws RejectedException {
    Optional<Page> routes = routes(state);
    return routes.isPresent() ? routes.get() : page(state, directory(state));
  }

  /// Lists the entries that lead to the caller's shares or scope, if the caller may see no others.
  public Optional<Page> routes(StateReader live) throws RejectedException {
    if (!caller.grants().dependOnPath()) {
      return Optional.empty();
    }
    PathWalk walk = new PathWalk(live, caller);
    Inode directory = walk.lookUp(target, NamespaceRole.NONE);
    if (!walk.isRouteOnly(directory)) {
      return Optional.empty();
    }
    List<Dentry> rows =
        walk.routeEntries(directory).stream()
            .filter(it -> after.isEmpty() || it.name().compareTo(after.get()) > 0)
            .toList();
    // Reads as for history, which is never delegated, because a new share recalls nothing here.
    return Optional.of(page(HistoryView.of(live.forHistory()), rows));
  }

  /// Resolves the directory and checks that the caller may list it.
  public Inode directory(StateReader state) throws RejectedException {
    Inode directory = new PathWalk(state, caller).lookUp(target);
    FileTypeChecks.requireDirectory(directory);
    // POSIX requires read permission for names, and search permission as well for attributes.
    int search = namesOnly ? 0 : Permissions.EXECUTE;
    Permissions.require(state, caller, directory, Permissions.READ | search);
    return directory;
  }

  /// Reads the page without checking permissions. The result depends on the caller only if that is
  /// the visitor of a share link.
  public Page page(StateReader live, Inode directory) {
    StateReader state = directory.id().isLive() ? live : HistoryView.of(live);
    Optional<Name> position = after;
    while (true) {
      Page page =
          page(
              state,
              state.scan(
                  Dentry.after(directory.namespace(), directory.id(), position), pageSize() + 1));
      if (caller.link().isEmpty()) {
        return page;
      }
      List<Entry> visible =
          page.entries().stream()
              .filter(it -> !ShareLinkPaths.hides(state, caller, it.inode()))
              .toList();
      if (!visible.isEmpty() || !page.more()) {
        return new Page(visible, page.more());
      }
      position = Optional.of(page.entries().getLast().name());
    }
  }

  private int pageSize() {
    return Math.clamp(limit, 1, MAX_LIMIT);
  }

  private Page page(StateReader state, List<Dentry> rows) {
    List<Dentry> page = rows.subList(0, Math.min(pageSize(), rows.size()));
    return new Page(entries(state, page), rows.size() > pageSize());
  }

  private static List<Entry> entries(StateReader state, List<Dentry> page) {
    List<RowKey<Inode>> keys = new ArrayList<>(page.size());
    page.forEach(row -> keys.add(row.childKey()));
    List<Optional<Inode>> inodes = state.getAll(keys);
    List<Entry> entries = new ArrayList<>(page.size());
    for (int i = 0; i < page.size(); i++) {
      entries.add(new Entry(page.get(i).name(), inodes.get(i).orElseThrow()));
    }
    return List.copyOf(entries);
  }
}
