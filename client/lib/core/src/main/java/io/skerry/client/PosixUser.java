package io.skerry.client;

import static io.skerry.proto.annotation.JsonFormat.UNSIGNED;

import io.skerry.proto.annotation.JsonAs;
import io.skerry.transport.auth.Impersonation;
import java.util.List;

/// The credentials of a local process to impersonate; see [FileSystem#impersonate].
///
/// @param uid user ID, unsigned
/// @param gid primary group ID, unsigned
/// @param groups supplementary group IDs; only the first 512 are used
public record PosixUser(
    @JsonAs(UNSIGNED) int uid, @JsonAs(UNSIGNED) int gid, List<Integer> groups) {
  public PosixUser {
    groups = List.copyOf(groups.subList(0, Math.min(groups.size(), Impersonation.MAX_GROUPS)));
  }
}
