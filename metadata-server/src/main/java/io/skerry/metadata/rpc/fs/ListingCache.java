package io.skerry.metadata.rpc.fs;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.rules.inode.CarriedSharing;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.state.ListingDependencies;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// Caches pages of large directories that are listed repeatedly, for example by every task of a
/// job, until an entry changes (ADR 0002). Path resolution and permission checks still run on every
/// request.
final class ListingCache {
  /// Smaller pages are not cached: building them costs less than the rest of the call.
  static final int MIN_ENTRIES = 64;

  /// Estimated heap size of an entry, excluding its strings.
  private static final int ENTRY_BYTES = 200;

  /// Estimated heap size of a key with a name of maximum length.
  private static final int KEY_BYTES = 800;

  /// A page requested only once maps to empty, so that a tree traversal does not evict hot pages.
  private final Cache<PageKey, Optional<CachedPage>> pages;

  private record PageKey(
      int namespace,
      InodeId directory,
      Optional<Name> after,
      int limit,
      boolean namesOnly,
      boolean withSharing) {}

  /// @param rootIndex index of the root group snapshot that supplied the user and group names
  private record CachedPage(ListReply reply, ListingDependencies dependencies, long rootIndex) {
    int bytes() {
      return dependencies.children().size() * ENTRY_BYTES + 2 * reply.getSerializedSize();
    }
  }

  ListingCache(long maxBytes) {
    pages =
        Caffeine.newBuilder()
            .maximumWeight(maxBytes)
            .weigher((PageKey key, Optional<CachedPage> cached) ->
                KEY_BYTES + cached.map(CachedPage::bytes).orElse(0))
            .executor(Runnable::run)
            .build();
  }

  /// @param index the Raft index that `rows` reflects
  ListReply list(ListDirectory query, StateReader rows, long index, RootGroupSnapshot root)
      throws RejectedException {
    Viewer viewer = new Viewer(rows, query.caller(), root);
    Optional<ListDirectory.Page> routes = query.routes(rows);
    if (routes.isPresent()) {
      return Replies.page(routes.get(), viewer, index, query.namesOnly());
    }
    Inode directory = query.directory(rows);
    if (query.caller().link().isPresent()) {
      return Replies.page(query.page(rows, directory), viewer, index, query.namesOnly());
    }
    PageKey key =
        new PageKey(
            directory.namespace(),
            directory.id(),
            query.after(),
            query.limit(),
            query.namesOnly(),
            CarriedSharing.isAvailableTo(query.caller()));
    Optional<Optional<CachedPage>> slot = Optional.ofNullable(pages.getIfPresent(key));
    Optional<CachedPage> cached = slot.orElse(Optional.empty());
    if (cached.isPresent()
        && cached.get().rootIndex() == root.index()
        && rows.isUnchanged(cached.get().dependencies())) {
      return cached.get().reply().toBuilder().setIndex(index).build();
    }
    ListDirectory.Page page = query.page(rows, directory);
    ListReply reply = Replies.page(page, viewer, index, query.namesOnly());
    if (page.entries().size() < MIN_ENTRIES
        || !directory.id().isLive()
        || page.entries().stream().anyMatch(it -> Privacy.isShownByLocation(it.inode()))) {
      pages.invalidate(key);
    } else if (slot.isEmpty()) {
      pages.put(key, Optional.empty());
    } else {
      List<InodeId> children = page.entries().stream().map(entry -> entry.inode().id()).toList();
      ListingDependencies dependencies =
          new ListingDependencies(directory.namespace(), directory.id(), children, index);
      pages.put(key, Optional.of(new CachedPage(reply, dependencies, root.index())));
    }
    return reply;
  }
}
