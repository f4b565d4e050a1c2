package io.skerry.transfer.cluster;

import io.skerry.client.AclEntry;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.ShareStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;

/// Tells whether an entry in a cluster can only be the work of one user, or of an administrator.
///
/// @param uid the user's ID
public record Authorship(FileSystem files, int uid) {
  private static final int WRITE = 2;
  private static final int STICKY = 01000;

  /// Returns whether the user owns the entry and its directory, no share or permission lets anyone
  /// else change or rename it, and nobody else has written one of its versions.
  public boolean isOwn(FileStatus entry) throws SkerryException {
    if (entry.uid() != uid) {
      return false;
    }
    String path = files.realPath(parent(entry.path())) + "/" + entry.name();
    String live = WriteHistory.livePath(path);
    return !isShared(live, entry.owner())
        && !isWritableByOthers(entry, path)
        && (!entry.isRegular() || new WriteHistory(files).hasOnlyAuthor(live, entry.owner()));
  }

  private static String parent(String path) {
    return path.substring(0, Math.max(1, path.lastIndexOf('/')));
  }

  private boolean isShared(String path, String user) throws SkerryException {
    for (String at = path; ; at = parent(at)) {
      try {
        return files.shares().covering(at).stream().anyMatch(share -> letsWrite(share, path, user));
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.NOT_FOUND || at.lastIndexOf('/') == 0) {
          throw e;
        }
      }
    }
  }

  private static boolean letsWrite(ShareStatus share, String path, String user) {
    return share.role() != NamespaceRole.READER
        && !share.grantee().equals("user:" + user)
        && share.path().filter(top -> (path + "/").startsWith(top + "/")).isPresent();
  }

  private boolean isWritableByOthers(FileStatus entry, String path) throws SkerryException {
    List<FileStatus> chain = new ArrayList<>(List.of(entry));
    for (String at = parent(path); !at.equals("/"); at = parent(at)) {
      FileStatus directory = files.stat(at, LinkPolicy.FOLLOW);
      if (directory.uid() != uid) {
        if (chain.size() == 1) {
          return true;
        }
        break;
      }
      if ((directory.mode() & 077) == 0) {
        return entry.isRegular() && entry.links() > 1 && grantsWrite(entry); // Nobody can enter.
      }
      chain.add(directory);
    }
    for (FileStatus status : chain) {
      if (grantsWrite(status)) {
        return true;
      }
    }
    return false;
  }

  /// The primary group of a user has the user's name, and normally no other member.
  private boolean grantsWrite(FileStatus status) throws SkerryException {
    if (status.isSymbolicLink()
        || (status.mode() & 022) == 0
        || (status.isDirectory() && (status.mode() & STICKY) != 0)) {
      return false;
    }
    for (AclEntry entry : files.attributes().acl(status.path()).access()) {
      String grantee =
          switch (entry.tag()) {
            case OWNER, MASK -> status.owner();
            case OWNING_GROUP -> status.group();
            case USER, GROUP, OTHER -> entry.name();
          };
      if ((entry.permissions() & WRITE) != 0 && !grantee.equals(status.owner())) {
        return true;
      }
    }
    return false;
  }
}
