package io.skerry.client.admin;

import java.time.Instant;
import java.util.Optional;

/// A mirror identity that has not been revoked, or a token that can still become one.
///
/// @param principal `mirror/ID@NAMESPACE`; the identity is unused if no link names it
/// @param tokenExpires present if its token has not been used yet
public record MirrorIdentity(String principal, String namespace, Optional<Instant> tokenExpires) {}
