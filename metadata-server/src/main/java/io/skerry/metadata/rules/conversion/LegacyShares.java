package io.skerry.metadata.rules.conversion;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A namespace's shares of format level 1, including the removed ones, by directory.
final class LegacyShares {
  private final Map<InodeId, List<Share>> shares = new TreeMap<>();

  LegacyShares(Namespace namespace) {
    for (Share share : namespace.roles().shares()) {
      shares.computeIfAbsent(share.directory(), _ -> new ArrayList<>()).add(share);
    }
  }

  List<Share> at(Inode entry) {
    return shares.getOrDefault(entry.id(), List.of());
  }

  boolean isShared(Inode entry) {
    return at(entry).stream().anyMatch(Share::isActive);
  }

  /// Returns the active shares of an entry that it does not store yet.
  List<Share> missingFrom(Inode entry) {
    return at(entry).stream()
        .filter(it -> it.isActive() && entry.sharing().grant(it.grantee()).isEmpty())
        .toList();
  }
}
