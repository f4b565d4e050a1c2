package io.skerry.metadata.rules.inode;

import java.util.OptionalInt;
import java.util.OptionalLong;

/// A partial update of an inode's attributes. Empty fields are left unchanged.
///
/// @param atimeNow use the leader's current time; overrides `atimeNanos`
public record AttributeChange(
    OptionalInt mode,
    OptionalInt uid,
    OptionalInt gid,
    OptionalLong atimeNanos,
    OptionalLong mtimeNanos,
    boolean atimeNow,
    boolean mtimeNow) {
  public boolean isEmpty() {
    return mode.isEmpty() && uid.isEmpty() && gid.isEmpty() && !setsTimes();
  }

  public boolean setsTimes() {
    return atimeNow || mtimeNow || atimeNanos.isPresent() || mtimeNanos.isPresent();
  }
}
