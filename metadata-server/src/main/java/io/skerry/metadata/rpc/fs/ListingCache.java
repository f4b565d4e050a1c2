package io.skerry.metadata.rpc.fs;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.state.ListingDependencies;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// Caches pages of large directories that are listed repeatedly, for example by every task of a
/// job, until an entry changes (ADR 0114). Path resolution and permission checks still run on every
/// request.
final class ListingCache {
  /// Smaller pages are not cached: building them costs less than the rest of the call.
  static final int MIN_ENTRIES = 64;

  /// Estimated heap size of an entry, excluding its strings.
  private static final int ENTRY_BYTES = 200;

  /// Estimated heap size of a key with a name of maximum length.
  private static final int QUESTION_BYTES = 800;

  /// A page requested only once maps to empty, so that a tree traversal does not evict hot pages.
  private final Cache<Question, Optional<Kept>> pages;

  private record Question(
      int namespace, InodeId directory, Optional<Name> after, int limit, boolean namesOnly) {}

  /// @param rootIndex index of the root group snapshot that supplied the user and group names
  private record Kept(ListReply reply, ListingDependencies listed, long rootIndex) {
    int bytes() {
      return listed.children().size() * ENTRY_BYTES + 2 * reply.getSerializedSize();
    }
  }

  ListingCache(long maxBytes) {
    pages =
        Caffeine.newBuilder()
            .maximumWeight(maxBytes)
            .weigher(
                (Question question, Optional<Kept> kept) ->
                    QUESTION_BYTES + kept.map(Kept::bytes).orElse(0))
            .executor(Runnable::run)
            .build();
  }

  /// @param index the Raft index that `rows` reflects
  ListReply answer(ListDirectory query, StateReader rows, long index, RootGroupSnapshot root)
      throws RejectedException {
    Inode directory = query.directory(rows);
    Question question =
        new Question(
            directory.namespace(), directory.id(), query.after(), query.limit(), query.namesOnly());
    Optional<Optional<Kept>> asked = Optional.ofNullable(pages.getIfPresent(question));
    Optional<Kept> kept = asked.orElse(Optional.empty());
    if (kept.isPresent()
        && kept.get().rootIndex() == root.index()
        && rows.unchanged(kept.get().listed())) {
      return kept.get().reply().toBuilder().setIndex(index).build();
    }
    ListDirectory.Page page = query.page(rows, directory);
    ListReply reply = Replies.page(page, root, index, query.namesOnly());
    if (page.entries().size() < MIN_ENTRIES) {
      pages.invalidate(question);
    } else if (asked.isEmpty()) {
      pages.put(question, Optional.empty());
    } else {
      List<InodeId> children = page.entries().stream().map(entry -> entry.inode().id()).toList();
      ListingDependencies listed =
          new ListingDependencies(directory.namespace(), directory.id(), children, index);
      pages.put(question, Optional.of(new Kept(reply, listed, root.index())));
    }
    return reply;
  }
}
