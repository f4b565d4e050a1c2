package io.skerry.sync.internal.state;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Relocatable.Relocation;
import io.skerry.sync.internal.plan.Entries;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// A path whose base has changed since the recovery point of a failover. The new primary may lack
/// that change.
///
/// @param held the base at the time of the failover; absent after a deletion
/// @param seenAfterRecoveryPoint whether `held` is known to be no older than the recovery point
/// @param seenBy the former primary had `held` at or before this sequence; 0 after a deletion
/// @param ancestors the versions that were replaced or deleted since then, oldest first
public record LostChange(
    String path,
    Relocation failover,
    Entries held,
    boolean seenAfterRecoveryPoint,
    long seenBy,
    List<Ancestor> ancestors) {
  /// An earlier base of the path.
  ///
  /// @param old whether it existed at or before the recovery point
  /// @param deleted whether it ended with a deletion or a rename
  /// @param endSeenFrom the former primary's sequence at the start of the pass that saw it end
  public record Ancestor(Entries entries, boolean old, boolean deleted, long endSeenFrom) {
    /// A download replaces the local file. If the cluster's was edited in place, repeating that
    /// must be an edit too, which keeps its owner and links.
    Ancestor continuedBy(Entries later) {
      Entry local = entries.local();
      return local.isFile()
              && later.local().isFile()
              && !deleted
              && entries.remote().id() == later.remote().id()
              && local.id() != later.local().id()
          ? new Ancestor(
              entries.with(Side.LOCAL, local.withId(later.local().id()).withoutStamp()),
              old,
              false,
              endSeenFrom)
          : this;
    }
  }

  public LostChange {
    ancestors = List.copyOf(ancestors);
  }

  /// Returns the held version, if any, and the ancestors, newest first. It is never empty.
  public List<Entries> versions() {
    List<Entries> versions = new ArrayList<>();
    ancestors.forEach(ancestor -> versions.add(ancestor.entries()));
    if (held.remote().isPresent()) {
      versions.add(held);
    }
    Collections.reverse(versions);
    return versions;
  }

  static LostChange read(RecordCodec row) {
    String path = row.text();
    Relocation failover = new Relocation(row.text(), row.number(), row.number(), row.text());
    Entries held = row.entries();
    boolean seenAfter = row.flag();
    long seenBy = row.number();
    List<Ancestor> ancestors = new ArrayList<>();
    for (long left = row.number(); left > 0; left--) {
      ancestors.add(new Ancestor(row.entries(), row.flag(), row.flag(), row.number()));
    }
    return new LostChange(path, failover, held, seenAfter, seenBy, ancestors);
  }

  RecordCodec write() {
    RecordCodec row = RecordCodec.writer().put(path);
    row.put(failover.site()).put(failover.id()).put(failover.sequence()).put(failover.snapshot());
    row.put(held).put(seenAfterRecoveryPoint).put(seenBy).put(ancestors.size());
    ancestors.forEach(
        it -> row.put(it.entries()).put(it.old()).put(it.deleted()).put(it.endSeenFrom()));
    return row;
  }
}
