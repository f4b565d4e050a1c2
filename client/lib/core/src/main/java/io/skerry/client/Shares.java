package io.skerry.client;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.NamespaceRole;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/// Directories that are shared with users or user groups. Thread-safe.
///
/// A share gives its grantee access to one directory tree and to nothing else in the namespace. It
/// consists of a role that is limited to the tree, and of access and default ACL entries in it. A
/// grantee is written `user:NAME` or `group:NAME`.
public interface Shares {
  /// Shares a directory, or changes the access that a share gives. The ACLs of a large tree change
  /// in steps; after a failure, repeat the call.
  ///
  /// @param role READER or WRITER
  /// @param progress receives the number of entries visited so far
  /// @throws SkerryException NOT_PERMITTED unless the caller is an administrator, an owner of the
  ///   namespace, or the directory's owner and the grantee has the role throughout the namespace
  ShareUpdate add(String path, String grantee, NamespaceRole role, LongConsumer progress)
      throws SkerryException;

  /// Ends a share's role at once, and then removes its ACL entries. After a failure, the share is
  /// listed with the role NONE until the call is repeated.
  ///
  /// @param progress receives the number of entries visited so far
  /// @throws SkerryException PERMISSION_DENIED unless the caller is an administrator, an owner of
  ///   the namespace or of the directory, or added the share
  ShareUpdate remove(ShareStatus share, LongConsumer progress) throws SkerryException;

  /// Lists the shares at, above and below a path, sorted by path. `/` selects all namespaces. Users
  /// who do not own a namespace see only the shares of directories that they can reach.
  List<ShareStatus> list(String path) throws SkerryException;

  /// Creates a link with which anybody can read a file or a directory tree in the shared console.
  /// It never allows more than the caller may do at that time, as an ordinary user. Revoke it with
  /// `Credentials.revoke`.
  ///
  /// A directory's link follows it when it is moved. A file's link refers to the name in its
  /// directory, so it serves new content too. A link is revoked once its target has been missing
  /// for 20 to 40 seconds.
  ///
  /// @param ttl at most 365 days; zero for seven days
  /// @param password 8 to 256 characters; empty for none
  /// @param note a description shown in listings
  /// @throws SkerryException NOT_PERMITTED if the namespace forbids links, or unless the caller
  ///   owns the namespace, or is a writer and owns the target or a directory above it;
  ///   NOT_SUPPORTED if there is no shared console
  NewLink createLink(String path, Duration ttl, String password, String note)
      throws SkerryException;

  /// Returns why the caller could not create a link to a path; empty if it could.
  Optional<String> linkRefusal(String path) throws SkerryException;

  /// Lists the valid links at, above and below a path, sorted by path. `/` selects all namespaces.
  /// Users see their own, those into namespaces that they own, and those in directories that they
  /// can list.
  List<LinkStatus> links(String path) throws SkerryException;

  /// Restores the entries of the enclosing shares in the ACLs of one of the caller's files, after a
  /// copying tool has replaced them. Does nothing outside a shared directory.
  ///
  /// @param keepMask whether to keep the present ACL mask, which may exclude the members
  FileStatus reapply(String path, boolean keepMask) throws SkerryException;
}
