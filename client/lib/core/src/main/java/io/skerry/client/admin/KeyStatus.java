package io.skerry.client.admin;

import java.util.Optional;

/// The state of a namespace key, which wraps the namespace's file keys.
///
/// @param namespace the namespace name
/// @param version starts at 1 and increases with each rotation
/// @param retiredVersions number of retired versions that still wrap file keys
/// @param percent percentage of file keys wrapped by the current version
/// @param erased whether the key was destroyed, making the files unreadable
/// @param reencryption the latest re-encryption; empty if there was none
public record KeyStatus(
    String namespace,
    int version,
    int retiredVersions,
    int percent,
    boolean erased,
    Optional<ReencryptionStatus> reencryption) {}
