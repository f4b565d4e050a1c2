package io.skerry.client.admin;

import io.skerry.proto.types.TokenScope;
import java.time.Instant;

/// An access token as lists show it.
///
/// @param id names it; no secret
/// @param user whom it acts for
/// @param note what it is for, as its maker said
/// @param scope what it permits of what the user may
public record AccessTokenStatus(
    String id, String user, String note, Instant created, Instant expires, TokenScope scope) {}
