package io.skerry.metadata.rules.inode;

import java.util.OptionalInt;
import java.util.OptionalLong;

/// What to change of an inode's attributes; what is empty stays.
///
/// @param atimeNow the leader's time; wins over `atimeNanos`
public record AttributeChange(
    OptionalInt mode,
    OptionalInt uid,
    OptionalInt gid,
    OptionalLong atimeNanos,
    OptionalLong mtimeNanos,
    boolean atimeNow,
    boolean mtimeNow) {
  /// Whether there is nothing to do.
  public boolean isEmpty() {
    return mode.isEmpty() && uid.isEmpty() && gid.isEmpty() && !setsTimes();
  }

  public boolean setsTimes() {
    return atimeNow || mtimeNow || atimeNanos.isPresent() || mtimeNanos.isPresent();
  }
}
