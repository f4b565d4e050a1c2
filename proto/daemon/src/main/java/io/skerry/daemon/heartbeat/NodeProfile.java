package io.skerry.daemon.heartbeat;

import io.skerry.proto.types.Role;

/// The identity and location that a server reports in every heartbeat.
///
/// @param rack empty if the server has none
/// @param address the advertised `host:port`
public record NodeProfile(
    String cluster, Role role, String name, String site, String rack, String address) {}
