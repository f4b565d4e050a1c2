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

/// Pages of large directories that are asked for again and again, as by all tasks of a job, kept as
/// replies until something in them changes (ADR 0114). The way there and the caller's rights are
/// looked at every time.
final class ListingCache {
  /// Shorter pages cost less than the rest of their call.
  static final int MIN_ENTRIES = 64;

  /// What an entry takes in the heap beside its texts.
  private static final int ENTRY_BYTES = 200;

  /// With the longest name.
  private static final int QUESTION_BYTES = 800;

  /// Empty for a page that was asked for once: who walks through a tree shall push nothing out.
  private final Cache<Question, Optional<Kept>> pages;

  private record Question(
      int namespace, InodeId directory, Optional<Name> after, int limit, boolean namesOnly) {}

  /// @param rootIndex of the rows that have named owners and groups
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

  /// @param index of the last entry that the rows show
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
