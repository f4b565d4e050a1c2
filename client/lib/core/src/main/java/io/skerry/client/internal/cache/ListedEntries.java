package io.skerry.client.internal.cache;

import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.rpc.DelegationInfo;
import io.skerry.proto.rpc.Entry;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Derives cacheable stat responses from a listing page (ADR 0030).
final class ListedEntries {
  private ListedEntries() {}

  /// The stat request and response for one listed entry.
  record DerivedStat(StatRequest request, StatReply response, List<Long> invalidationKeys) {}

  /// Returns the delegation that covers the page's entries.
  static DelegationInfo grant(ListReply page) {
    return page.hasDelegation() ? page.getDelegation() : page.getEntryDelegation();
  }

  /// Returns the entries that are delegated and may therefore be cached.
  static List<DerivedStat> of(ListRequest listRequest, ListReply page) {
    Set<Long> granted = new HashSet<>(grant(page).getInvalidationKeysList());
    if (granted.isEmpty()
        || listRequest.getNamesOnly()
        || !listRequest.getDirectory().getHandle().isEmpty()) {
      return List.of();
    }
    List<Long> pathKeys = pathKeys(page, granted);
    List<DerivedStat> stats = new ArrayList<>(page.getEntriesCount());
    for (Entry entry : page.getEntriesList()) {
      Attributes attributes = entry.getAttributes();
      if (!granted.contains(attributes.getInode())) {
        continue;
      }
      List<Long> invalidationKeys = new ArrayList<>(pathKeys);
      invalidationKeys.add(attributes.getInode());
      StatReply response =
          StatReply.newBuilder().setAttributes(attributes).setIndex(page.getIndex()).build();
      FileRef.Builder child =
          listRequest.getDirectory().toBuilder().addNames(entry.getName()).setFollow(false);
      stats.add(
          new DerivedStat(
              StatRequest.newBuilder().setFile(child).build(), response, invalidationKeys));
    }
    return stats;
  }

  /// Returns the invalidation keys of the directory's path, which all entries share.
  private static List<Long> pathKeys(ListReply page, Set<Long> granted) {
    Set<Long> pathKeys = new HashSet<>(granted);
    page.getEntriesList().forEach(entry -> pathKeys.remove(entry.getAttributes().getInode()));
    if (page.getListingKey() != 0) {
      pathKeys.remove(page.getListingKey());
    }
    return List.copyOf(pathKeys);
  }
}
