package io.skerry.client;

import static io.skerry.proto.annotation.JsonFormat.TEXT;

import io.skerry.proto.annotation.JsonAs;
import io.skerry.proto.types.NamespaceRole;
import java.util.Optional;

/// A file or directory that is shared with one user or user group.
///
/// @param path the entry's absolute path; empty while it is in the trash
/// @param inode the entry's inode ID, which the share follows when the entry is moved
/// @param grantee `user:NAME` or `group:NAME`
/// @param role READER or WRITER
/// @param grantor name of the user who added the share
/// @param file whether a single file is shared
public record ShareStatus(
    String namespace,
    Optional<String> path,
    @JsonAs(TEXT) long inode,
    String grantee,
    NamespaceRole role,
    String grantor,
    boolean file) {
  /// Creates the share of a directory.
  public ShareStatus(
      String namespace,
      Optional<String> path,
      long inode,
      String grantee,
      NamespaceRole role,
      String grantor) {
    this(namespace, path, inode, grantee, role, grantor, false);
  }
}
