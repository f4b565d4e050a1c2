package io.skerry.proto.types;

/// What a user did to an entry.
public enum ActivityAction implements Labeled {
  /// A new entry or hard link, or one that returned from the trash.
  CREATED,
  /// The data of a file changed.
  EDITED,
  /// Another entry took the name, as when an editor saves.
  REPLACED,
  RENAMED,
  /// Moved from a directory that the caller cannot list.
  MOVED_IN,
  /// Moved to a directory that the caller cannot list.
  MOVED_OUT,
  DELETED,
  /// The owner, mode, ACLs or shares changed.
  PERMISSIONS;

  @Override
  public String toString() {
    return label();
  }
}
