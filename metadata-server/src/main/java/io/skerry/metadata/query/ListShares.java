package io.skerry.metadata.query;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.ShareIndex;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.path.Destinations;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Lists a namespace's shares. Its owners see all of them, and other users those of the entries
/// that they can reach.
public record ListShares(Caller caller, Namespace namespace) {
  private static final int PAGE = 4_096;

  /// @param path the entry's present path; empty if it is in the trash
  public record Entry(Share share, Optional<String> path, boolean file) {}

  /// @param last the index row after which to continue; empty at the end
  public record Page(List<Entry> entries, Optional<RowKey<ShareIndex>> last) {}

  /// Returns a page of all shares, by grantee.
  public Page page(StateReader state, Optional<RowKey<ShareIndex>> after) {
    List<Entry> entries = new ArrayList<>();
    if (after.isEmpty()) {
      namespace.roles().shares().stream()
          .map(Share::directory)
          .distinct()
          .forEach(it -> entries.addAll(of(state, it, namespace.roles().shares()::contains)));
    }
    RowRange<ShareIndex> all = ShareIndex.ofGrantees(namespace.id());
    List<ShareIndex> rows =
        state.scan(after.map(all::after).orElse(all), PAGE).stream()
            .takeWhile(it -> it.kind() != ShareIndex.Kind.LINK)
            .toList();
    for (ShareIndex row : rows) {
      if (row.inode() != ShareIndex.TOTAL && isConverted()) {
        entries.addAll(
            of(state, new InodeId(row.inode()), it -> it.grantee().equals(row.grantee())));
      }
    }
    return new Page(
        entries, rows.size() < PAGE ? Optional.empty() : Optional.of(rows.getLast().key()));
  }

  /// Returns the shares that name the caller or one of its groups.
  public List<Entry> received(StateReader state) {
    Set<InodeId> shared = new TreeSet<>();
    new Destinations(state, caller, namespace.id()).forEachRemaining(shared::add);
    return shared.stream()
        .flatMap(it -> of(state, it, share -> caller.is(share.grantee())).stream())
        .toList();
  }

  /// Returns the shares of the entries along a path, as far as it exists.
  public List<Entry> covering(StateReader state, List<Name> path) {
    List<Entry> entries = new ArrayList<>();
    Optional<InodeId> next = Optional.of(InodeId.ROOT);
    for (int depth = 0; next.isPresent(); depth++) {
      entries.addAll(of(state, next.get(), _ -> true));
      next =
          depth == path.size()
              ? Optional.empty()
              : state
                  .get(Dentry.key(namespace.id(), next.get(), path.get(depth)))
                  .map(Dentry::child);
    }
    return entries;
  }

  private boolean isConverted() {
    return namespace.roles().shares().stream().noneMatch(Share::isActive);
  }

  private List<Entry> of(StateReader state, InodeId id, Predicate<Share> selected) {
    Optional<Inode> inode = state.get(Inode.key(namespace.id(), id));
    // Until their conversion has finished, the shares of format level 1 are the ones that count.
    List<Share> shares =
        (isConverted()
                ? inode.stream()
                    .flatMap(it -> caller.active(it.sharing().grants()).stream())
                    .map(it -> it.of(id))
                : namespace.roles().shares().stream().filter(it -> it.isActive() && it.isAt(id)))
            .filter(selected)
            .toList();
    if (shares.isEmpty() || inode.isEmpty()) {
      return List.of();
    }
    Optional<Ancestry> location = Ancestry.of(state, namespace.id(), id, ShareCoverage.MAX_DEPTH);
    boolean visible =
        Permissions.hasRole(caller, namespace, NamespaceRole.OWNER)
            || ((caller.grants().dependOnPath()
                    || Permissions.hasRole(caller, namespace, NamespaceRole.READER))
                && location.filter(it -> it.role(state, caller).isReachable()).isPresent());
    Optional<String> path = location.map(it -> it.path(namespace));
    return visible
        ? shares.stream().map(it -> new Entry(it, path, !inode.get().isDirectory())).toList()
        : List.of();
  }
}
