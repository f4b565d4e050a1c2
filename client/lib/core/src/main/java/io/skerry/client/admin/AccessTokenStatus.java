package io.skerry.client.admin;

import io.skerry.proto.types.TokenScope;
import java.time.Instant;

/// Describes an access token without its secret.
///
/// @param id public identifier, used to revoke the token
/// @param user the user that it authenticates as
/// @param note description given at creation
/// @param created creation time
/// @param expires expiry time
/// @param scope restrictions on the user's permissions
public record AccessTokenStatus(
    String id, String user, String note, Instant created, Instant expires, TokenScope scope) {}
