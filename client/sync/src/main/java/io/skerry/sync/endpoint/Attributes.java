package io.skerry.sync.endpoint;

/// The synchronized attributes of an entry. An endpoint may store less than it is given, because
/// changes are detected against what that endpoint last reported.
///
/// @param mode permission bits; 0 for a symbolic link
/// @param mtime modification time of a file in nanoseconds since 1970; 0 for other types. It is
///   copied, but never decides a conflict.
/// @param extended further attributes in an encoding that both endpoints share; usually empty
public record Attributes(int mode, long mtime, String extended) {
  /// The attributes of an entry that has none.
  public static final Attributes NONE = new Attributes(0, 0, "");

  /// Returns these attributes with the changes from `before` to `after` applied.
  public Attributes withChanges(Attributes before, Attributes after) {
    return new Attributes(
        before.mode == after.mode ? mode : after.mode,
        before.mtime == after.mtime ? mtime : after.mtime,
        before.extended.equals(after.extended) ? extended : after.extended);
  }

  /// Returns a copy with another modification time.
  public Attributes withMtime(long newMtime) {
    return new Attributes(mode, newMtime, extended);
  }
}
