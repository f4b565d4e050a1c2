package io.skerry.metadata.model.rollback;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import java.util.ArrayList;
import java.util.List;

/// The latest revocations, oldest first. Progress tokens carry a copy. Stored in the root group.
public record RecentRevocations(List<RevocationEntry> entries) implements Row {
  /// The limit for those of administrators, and again for the others, so that an ordinary user
  /// cannot displace an administrator's.
  public static final int MAX_PER_KIND = 32;

  public static final RecentRevocations NONE = new RecentRevocations(List.of());

  public RecentRevocations {
    entries = List.copyOf(entries);
  }

  public RecentRevocations plus(
      long timeline, boolean administrative, String remedy, String setting) {
    List<RevocationEntry> next = new ArrayList<>(entries);
    List<RevocationEntry> sameKind = ofKind(administrative);
    if (sameKind.size() == MAX_PER_KIND) {
      next.remove(sameKind.getFirst());
    }
    long number = entries.isEmpty() ? 1 : entries.getLast().number() + 1;
    next.add(new RevocationEntry(timeline, number, administrative, remedy, setting));
    return new RecentRevocations(next);
  }

  public List<RevocationEntry> ofKind(boolean administrative) {
    return entries.stream().filter(it -> it.administrative() == administrative).toList();
  }

  public static RowKey<RecentRevocations> singletonKey() {
    return new KeyBytes().key(Table.RECENT_REVOCATIONS);
  }

  @Override
  public RowKey<RecentRevocations> key() {
    return singletonKey();
  }
}
