package io.skerry.fuse.ops;

import io.skerry.client.FileSystem;
import io.skerry.client.PosixUser;
import io.skerry.client.Skerry;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.linux.ProcessGroups;
import io.skerry.fuse.protocol.RequestHeader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Maps the caller of a FUSE request to a file system view with that caller's permissions.
/// Thread-safe.
///
/// In multi-user mode callers are impersonated, with two exceptions that use the connection's own
/// identity: the mount owner, which holds its key anyway, and local root if that identity is a
/// superuser. Otherwise root is squashed to `nobody`.
public final class CallerFileSystems {
  private static final PosixUser NOBODY = new PosixUser(65_534, 65_534, List.of());
  private static final int ROOT = 0;

  /// The cache is cleared at this size; views are cheap to recreate.
  private static final int MAX_KEPT = 1_000;

  private final FileSystem own;
  private final Optional<Everybody> everybody;
  private final ProcessGroups groups = new ProcessGroups();
  private final Map<PosixUser, FileSystem> kept = new ConcurrentHashMap<>();

  /// Settings of multi-user mode.
  ///
  /// @param mountOwnerUid uid of the user that created the mount
  private record Everybody(int mounter, boolean superuser) {}

  private CallerFileSystems(FileSystem own, Optional<Everybody> everybody) {
    this.own = own;
    this.everybody = everybody;
  }

  /// Runs all requests as the connection's identity.
  public static CallerFileSystems allAsOne(FileSystem own) {
    return new CallerFileSystems(own, Optional.empty());
  }

  /// Runs each request as its caller.
  ///
  /// @param mountOwnerUid uid of the user that creates the mount
  /// @throws SkerryException NOT_PERMITTED if the connection's identity may not impersonate any
  ///   user
  public static CallerFileSystems each(Skerry skerry, int mounter) throws SkerryException {
    UserAccount user = skerry.cluster().whoAmI();
    boolean superuser = user.role().equals(Role.ADMIN.word());
    if (!superuser && user.actsFor().isEmpty()) {
      throw new SkerryException(
          ErrorCode.NOT_PERMITTED,
          user.name(),
          user.name()
              + ": allow_other requires permission to impersonate users; an administrator can grant it with: skerry user impersonate "
              + user.name()
              + " USERS");
    }
    return new CallerFileSystems(skerry.files(), Optional.of(new Everybody(mounter, superuser)));
  }

  /// Returns whether all callers have the same permissions.
  boolean alike() {
    return everybody.isEmpty();
  }

  /// Returns whether `files` is the view of the connection's own identity.
  boolean own(FileSystem files) {
    return files == own;
  }

  /// Returns the view for the caller of a request.
  FileSystem files(RequestHeader header) {
    if (everybody.isEmpty()) {
      return own;
    }
    if (header.uid() == ROOT) {
      return everybody.get().superuser() ? own : files(NOBODY);
    }
    if (header.uid() == everybody.get().mounter()) {
      return own;
    }
    // The cluster does not support IDs of 2^31 and above.
    int gid = header.gid() < 0 ? NOBODY.gid() : header.gid();
    return header.uid() < 0
        ? files(NOBODY)
        : files(
            new PosixUser(header.uid(), gid, groups.of(header.pid(), header.uid(), header.gid())));
  }

  private FileSystem files(PosixUser user) {
    if (kept.size() >= MAX_KEPT) {
      kept.clear();
    }
    return kept.computeIfAbsent(user, own::actingFor);
  }
}
