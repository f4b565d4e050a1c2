package io.skerry.metadata.coordination.delegation;

/// A client session that may cache metadata under delegations.
///
/// @param namespace the namespace whose metadata is cached
/// @param principal the identity whose certificate opened the session
/// @param channel delivers recalls to the client
public record DelegationClient(
    int namespace, long session, String principal, RecallChannel channel) {}
