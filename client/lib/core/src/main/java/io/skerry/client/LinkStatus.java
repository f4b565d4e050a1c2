package io.skerry.client;

import java.time.Instant;

/// Describes a share link without its secret.
///
/// @param id public identifier, used to revoke it
/// @param path where the target is now; where it was at creation if the caller cannot find it
/// @param directory whether the target is a directory tree or one file
/// @param user the creator, whose permissions limit the link
/// @param password whether visitors need a password
/// @param revocable whether the caller may revoke it
public record LinkStatus(
    String id,
    String path,
    boolean directory,
    String user,
    String note,
    Instant created,
    Instant expires,
    boolean password,
    boolean revocable) {}
