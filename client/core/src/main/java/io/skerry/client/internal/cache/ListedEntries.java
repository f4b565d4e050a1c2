package io.skerry.client.internal.cache;

import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.rpc.Delegated;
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

/// Derives cacheable stat responses from a listing page (ADR 0123).
final class ListedEntries {
  private ListedEntries() {}

  /// The stat request and response for one listed entry.
  record Part(StatRequest question, StatReply response, List<Long> marks) {}

  /// Returns the delegation that covers the page's entries.
  static Delegated grant(ListReply page) {
    return page.hasDelegated() ? page.getDelegated() : page.getResting();
  }

  /// Returns the entries that are delegated and may therefore be cached.
  static List<Part> of(ListRequest request, ListReply page) {
    Set<Long> granted = new HashSet<>(grant(page).getInodesList());
    if (granted.isEmpty()
        || request.getNamesOnly()
        || !request.getDirectory().getHandle().isEmpty()) {
      return List.of();
    }
    List<Long> way = way(page, granted);
    List<Part> parts = new ArrayList<>(page.getEntriesCount());
    for (Entry entry : page.getEntriesList()) {
      Attributes attributes = entry.getAttributes();
      if (!granted.contains(attributes.getInode())) {
        continue;
      }
      List<Long> marks = new ArrayList<>(way);
      marks.add(attributes.getInode());
      StatReply response =
          StatReply.newBuilder().setAttributes(attributes).setIndex(page.getIndex()).build();
      FileRef.Builder child =
          request.getDirectory().toBuilder().addNames(entry.getName()).setFollow(false);
      parts.add(new Part(StatRequest.newBuilder().setFile(child).build(), response, marks));
    }
    return parts;
  }

  /// Returns the invalidation keys of the directory's path, which all entries share.
  private static List<Long> way(ListReply page, Set<Long> granted) {
    Set<Long> way = new HashSet<>(granted);
    page.getEntriesList().forEach(entry -> way.remove(entry.getAttributes().getInode()));
    if (page.getDirectory() != 0) {
      way.remove(page.getDirectory());
    }
    return List.copyOf(way);
  }
}
