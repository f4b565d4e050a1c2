package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.model.account.MentionedId;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.rules.account.Mentions;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/// Collects the IDs that files and roles mention, from this server's replicas of all metadata
/// groups. A mention that is committed during the lookup counts as later than the new account.
public final class MentionLookup {
  /// Bounds the rows that are read in each data group whose index is incomplete.
  private static final int MAX_UNINDEXED_ROWS = 500_000;

  private final RequestResolver resolver;
  private final GroupCalls calls;

  public MentionLookup(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
  }

  /// Requires a thread that may block.
  public MentionedIds all() {
    return except(Set.of());
  }

  /// Like [#all], but ignores the namespaces with these IDs.
  public MentionedIds except(Set<Integer> namespaces) {
    Set<Integer> uids = new HashSet<>();
    Set<Integer> gids = new HashSet<>();
    Consumer<MentionedId> found =
        it -> {
          if (!namespaces.contains(it.namespace())) {
            (it.isGroup() ? gids : uids).add(it.id());
          }
        };
    resolver.linearizableSnapshot().namespaces().forEach(it -> Mentions.of(it, found));
    boolean complete = true;
    for (GroupReplica group : resolver.groups().data()) {
      complete &= calls.scan(group, view -> Mentions.read(view, MAX_UNINDEXED_ROWS, found));
    }
    return new MentionedIds(uids, gids, complete);
  }
}
