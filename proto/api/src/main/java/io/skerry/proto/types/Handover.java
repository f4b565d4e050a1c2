package io.skerry.proto.types;

import java.util.Optional;

/// A change of the cluster that is the primary of a namespace (ADR 0053). Immutable.
///
/// @param from the ID of the former primary's cluster
/// @param to the ID of the new primary's cluster
/// @param atMillis epoch milliseconds; later than every handover that the new primary knew
/// @param failover whether the new primary may lack changes of the former one
/// @param recoveryPoint for a failover, when the former primary was in the state that the new one
///   began with, by the former's clock, and a snapshot of that state at the new primary. An
///   administrator can delete that snapshot. Empty if the state is unknown.
public record Handover(
    String from,
    String to,
    long atMillis,
    boolean failover,
    Optional<MirrorRecoveryPoint> recoveryPoint) {}
