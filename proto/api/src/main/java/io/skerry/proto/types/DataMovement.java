package io.skerry.proto.types;

/// The progress of copying replicas between storage nodes. Replica counts are estimates that are
/// refreshed every ten seconds.
///
/// @param kind `repair`, `rebalance` or `drain`
/// @param node the node that is being drained; empty for the other kinds
/// @param copiedReplicas how far the backlog has shrunk since its peak; restarts at 0 when the root
///   group's leader changes
/// @param remainingReplicas replicas left to copy; for rebalancing, only those of current moves
/// @param placementGroups placement groups that are still copying or handing over
/// @param etaSeconds estimated time left for copying; 0 if unknown
/// @param complete whether a drained node can be removed; other kinds are not listed once complete
public record DataMovement(
    String kind,
    String node,
    long copiedReplicas,
    long remainingReplicas,
    int placementGroups,
    long etaSeconds,
    boolean complete) {}
