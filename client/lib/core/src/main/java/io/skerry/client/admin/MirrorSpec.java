package io.skerry.client.admin;

import io.skerry.proto.types.MirrorConfig;

/// Describes one side of a new mirror link. Immutable.
///
/// @param id the same on both sides: 1 to 64 ASCII letters, digits, dots, hyphens or underscores
/// @param name of the same form as `id`; no other link of the cluster may have it
/// @param role PRIMARY, REPLICA or PEER
/// @param principal the mirror service's principal in this cluster; empty for the caller's
/// @param leaf fail if the namespace has another link; implied for a REPLICA. Setting it on the
///   side that is created last keeps links free of cycles.
/// @param allowLeavingSites permit a namespace whose data is bound to sites
public record MirrorSpec(
    String namespace,
    String id,
    String name,
    MirrorConfig.Role role,
    MirrorConfig.Peer peer,
    String principal,
    MirrorConfig.Settings settings,
    boolean leaf,
    boolean allowLeavingSites) {}
