package io.skerry.sync;

/// The kinds of entries that are synchronized.
public enum EntryType {
  FILE,
  DIRECTORY,
  /// A symbolic link. It is copied, moved and deleted, but never followed.
  LINK
}
