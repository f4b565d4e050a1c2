package io.skerry.client;

import static io.skerry.proto.annotation.JsonFormat.PERMISSIONS;

import io.skerry.proto.annotation.JsonAs;

/// One entry of a POSIX access control list (ACL).
///
/// @param tag the kind of principal that the entry applies to
/// @param name user or group name, or the numeric ID if it has no name; empty for other tags
/// @param permissions bit mask: read 4, write 2, execute 1
public record AclEntry(Tag tag, String name, @JsonAs(PERMISSIONS) int permissions) {
  /// The kinds of ACL entries, in listing order.
  public enum Tag {
    OWNER,
    USER,
    OWNING_GROUP,
    GROUP,
    MASK,
    OTHER;

    /// Returns whether entries with this tag name a specific user or group.
    public boolean isNamed() {
      return this == USER || this == GROUP;
    }
  }
}
