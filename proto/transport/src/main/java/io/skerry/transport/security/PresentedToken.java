package io.skerry.transport.security;

import io.skerry.proto.types.TokenScope;

/// The access token for which a certificate was issued.
///
/// @param id the token's public identifier, not its secret
public record PresentedToken(String id, TokenScope scope) {}
