package io.skerry.client.admin;

import java.time.Instant;
import java.util.Optional;

/// The state of the MAC secret, from which capabilities, receipts, handles and tokens are derived.
///
/// @param version the newest version; it increases with each rotation and restore
/// @param rotating whether the previous version is still accepted
/// @param retiresAt when the previous version will be refused; empty if there is none, or while the
///   new version is being distributed to the servers
/// @param oldTokens number of valid join and access tokens that the retirement will revoke
public record MacSecretStatus(
    int version, boolean rotating, Optional<Instant> retiresAt, int oldTokens) {}
