package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.AccessControl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.state.StateReader;
import java.util.List;
import java.util.stream.Stream;

/// Computes one user's permissions on an entry, with the mode, ACL and sharing state that it has or
/// could be given.
///
/// A private directory above the entry counts as open if it keeps the user out. The result is then
/// what the user would have if its owner opened it again.
public final class AccessProbe {
  private static final int GROUP_AND_OTHERS = 077;

  private final StateReader state;
  private final Caller user;
  private final ShareReach actual;
  private final ShareReach assumed;

  /// @param paths the directories above each name of the entry, from the root downwards
  public AccessProbe(StateReader state, Caller user, List<List<Inode>> paths) {
    this.state = state;
    this.user = user;
    ShareReach allPaths = ShareReach.NONE;
    ShareReach opened = ShareReach.NONE;
    for (List<Inode> path : paths) {
      ShareReach reach = ShareReach.NONE;
      for (Inode directory : path) {
        opened = (isSharedWithUser(directory) ? reach : opened).at(state, user, open(directory));
        reach = reach.at(state, user, directory);
      }
      allPaths =
          new ShareReach(
              Stream.concat(allPaths.memberships().stream(), reach.memberships().stream())
                  .toList());
    }
    actual = allPaths;
    assumed = paths.size() == 1 ? opened : allPaths;
  }

  public Caller user() {
    return user;
  }

  /// Such a directory can be reached although one above it is private.
  private boolean isSharedWithUser(Inode entry) {
    return entry.sharing().grants().stream().anyMatch(it -> user.is(it.grantee()));
  }

  private Inode open(Inode directory) {
    boolean closed =
        (directory.ownership().mode() & GROUP_AND_OTHERS) == 0
            && !Permissions.grantsInPlace(state, user, directory, Permissions.EXECUTE);
    return closed
        ? directory.withOwnership(directory.ownership().withOrigin(ModeOrigin.DEFAULT))
        : directory;
  }

  /// Returns the requests that would succeed: bit `n` is set if the user has all permissions in
  /// `n`. Disregards the permission to execute a file, which servers cannot enforce.
  ///
  /// @param access replaces the entry's own mode and ACL
  public int requests(Inode entry, AccessControl access) {
    Inode.Ownership ownership = access.ownership();
    Inode candidate =
        entry
            .withExtras(entry.extras().withAcl(0))
            .withOwnership(
                Privacy.isPrivate(ownership, access.acl())
                    ? Privacy.restricted(ownership)
                    : ownership.withOrigin(ModeOrigin.DEFAULT));
    ShareReach reach = (isSharedWithUser(entry) ? actual : assumed).at(state, user, candidate);
    int allowed = 0;
    for (int bits = 1; bits <= Permissions.ALL; bits++) {
      if ((entry.isDirectory() || (bits & Permissions.EXECUTE) == 0)
          && (Permissions.grants(user, ownership, access.acl(), bits)
              || (user.uid() != ownership.uid()
                  && reach.allows(user, access, bits, Long.MAX_VALUE)))) {
        allowed |= 1 << bits;
      }
    }
    return allowed;
  }
}
