package io.skerry.client;

import static io.skerry.proto.annotation.Route.CLUSTER;
import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/// Files and directories that are shared with users or user groups. Thread-safe.
///
/// A share gives its grantee access to one file or directory tree, and to nothing else in the
/// namespace. It applies by location: to everything in the tree that is not private (see
/// [FileStatus#isPrivate]). A grantee is written `user:NAME` or `group:NAME`.
public interface Shares {
  /// Shares a file or directory, or changes the access that a share gives. Takes one step, whatever
  /// the size of the tree.
  ///
  /// @param role READER or WRITER
  /// @param progress never called
  /// @throws SkerryException NOT_PERMITTED unless the caller is an administrator, an owner of the
  ///   namespace, or the directory's owner and the grantee has the role throughout the namespace
  @Routed(NAMESPACE)
  ShareUpdate add(String path, String grantee, NamespaceRole role, LongConsumer progress)
      throws SkerryException;

  /// Removes a share, and with it the grantee's access.
  ///
  /// @param progress never called
  /// @throws SkerryException PERMISSION_DENIED unless the caller is an administrator, an owner of
  ///   the namespace or of the entry, or added the share; NOT_FOUND if there is no such share;
  ///   ACCESS_REMAINS if the share is gone but the grantee has access by other means, which the
  ///   message names
  @Routed(NAMESPACE)
  ShareUpdate remove(ShareStatus share, LongConsumer progress) throws SkerryException;

  /// Lists the shares at, above and below a path, sorted by path. `/` selects all namespaces. Users
  /// who do not own a namespace see only the shares of directories that they can reach.
  @Routed(NAMESPACE)
  List<ShareStatus> list(String path) throws SkerryException;

  /// Like [#list], without the shares below the path. Its cost does not depend on other shares.
  @Routed(NAMESPACE)
  List<ShareStatus> covering(String path) throws SkerryException;

  /// Returns whether an entry or a directory above it has a share that the caller can see.
  default boolean isShared(String path) throws SkerryException {
    try {
      return !covering(path).isEmpty();
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED && e.errorCode() != ErrorCode.ROLE_REFUSED) {
        throw e;
      }
      return false;
    }
  }

  /// Lists the shares of all namespaces that name the caller or one of the caller's groups, sorted
  /// by path.
  @Routed(CLUSTER)
  List<ShareStatus> received() throws SkerryException;

  /// Creates a link with which anybody can read a file or a directory tree in the shared console.
  /// It never allows more than the caller may do at that time, as an ordinary user. Revoke it with
  /// `Credentials.revoke`.
  ///
  /// A link follows its target when that is moved, and ends when it is deleted. A file's link
  /// serves the file's later saves, but no other file that takes its name. A directory's link omits
  /// private entries.
  ///
  /// @param ttl at most 365 days; zero for seven days
  /// @param password 8 to 256 characters; empty for none
  /// @param note a description shown in listings
  /// @throws SkerryException NOT_PERMITTED if the namespace forbids links, or unless the caller
  ///   owns the namespace, or is a writer and owns the target or a directory above it;
  ///   NOT_SUPPORTED if there is no shared console
  @Routed(NAMESPACE)
  NewLink createLink(String path, Duration ttl, String password, String note)
      throws SkerryException;

  /// Returns why the caller could not create a link to a path; empty if it could.
  @Routed(NAMESPACE)
  Optional<String> linkRefusal(String path) throws SkerryException;

  /// Lists the valid links at, above and below a path, sorted by path. `/` selects all namespaces.
  /// Users see their own, those into namespaces that they own, and those in directories that they
  /// can list.
  @Routed(NAMESPACE)
  List<LinkStatus> links(String path) throws SkerryException;

  /// Returns the status of a file.
  ///
  /// @deprecated shares have no ACL entries to restore; use [FileSystem#stat]
  @Deprecated
  @Routed(NAMESPACE)
  FileStatus reapply(String path, boolean keepMask) throws SkerryException;
}
