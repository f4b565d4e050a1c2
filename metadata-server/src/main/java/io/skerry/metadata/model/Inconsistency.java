package io.skerry.metadata.model;

/// A storage node that does not hold of a placement group what this group's rows say it should, as
/// its digests have shown, or that cannot be compared for the time being. Goes when they agree.
///
/// @param sinceMillis when that was first noted
/// @param differs false if all that is left are chunks that are kept, or if it is not compared
/// @param kept chunks on the node that nothing refers to and nobody may delete by himself: of an
///   older incarnation, or of another placement group
/// @param searches how often all ids were gone through for what differs
public record Inconsistency(
    int pg, int node, long sinceMillis, boolean differs, int kept, int searches) implements Row {

  /// Chunks that may be kept; more are shown as a divergence that stays.
  public static final int MAX_KEPT = 1_024;

  /// Of a node of which nothing is known, because it is not asked or does not answer.
  public static Inconsistency unverified(int pg, int node, long sinceMillis) {
    return new Inconsistency(pg, node, sinceMillis, false, 0, 0);
  }

  /// Whether it says nothing but that.
  public boolean isUnverified() {
    return !differs && kept == 0;
  }

  /// Whether the node may lack something: not if it differs by keeping more than can be noted, as
  /// after a restore, which could go on for ever.
  public boolean mayLack() {
    return differs && kept < MAX_KEPT;
  }

  public static RowKey<Inconsistency> key(int pg, int node) {
    return new RowKey<>(Table.DIVERGENCE, new KeyBytes().int32(pg).int32(node).done());
  }

  /// All of the group.
  public static RowRange<Inconsistency> all() {
    return RowRange.all(Table.DIVERGENCE, new byte[0]);
  }

  @Override
  public RowKey<Inconsistency> key() {
    return key(pg, node);
  }
}
