package io.skerry.client;

import io.skerry.proto.types.NamespaceRole;
import java.util.Optional;

/// A directory that is shared with one user or user group.
///
/// @param path the directory's absolute path; empty while it is in the trash
/// @param inode the directory's inode ID, which the share follows when the directory is moved
/// @param grantee `user:NAME` or `group:NAME`
/// @param role READER or WRITER; NONE if a removal has not finished
/// @param grantor name of the user who added the share
public record ShareStatus(
    String namespace,
    Optional<String> path,
    long inode,
    String grantee,
    NamespaceRole role,
    String grantor) {}
