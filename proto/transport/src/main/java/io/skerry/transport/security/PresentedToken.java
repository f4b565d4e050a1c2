package io.skerry.transport.security;

import io.skerry.proto.types.TokenScope;

/// The access token that a certificate was given for.
///
/// @param id names it; no secret
public record PresentedToken(String id, TokenScope scope) {}
