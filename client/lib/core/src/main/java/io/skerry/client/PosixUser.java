package io.skerry.client;

import io.skerry.transport.auth.Impersonation;
import java.util.List;

/// The credentials of a local process to impersonate; see [FileSystem#impersonate].
///
/// @param uid user ID, unsigned
/// @param gid primary group ID, unsigned
/// @param groups supplementary group IDs; only the first 512 are used
public record PosixUser(int uid, int gid, List<Integer> groups) {
  public PosixUser {
    groups = List.copyOf(groups.subList(0, Math.min(groups.size(), Impersonation.MAX_GROUPS)));
  }
}
