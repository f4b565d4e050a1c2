package io.skerry.sync;

/// What happens when both sides have changed one path differently. A version that loses the name
/// always becomes a conflict copy, and an edit always beats a deletion.
public enum ConflictPolicy {
  /// The remote version keeps the name; in a one-way sync, the sender's version does.
  KEEP_BOTH,
  /// The local version keeps the name.
  LOCAL,
  /// The remote version keeps the name.
  REMOTE,
  /// Three-way merge of UTF-8 text up to 1 MiB; like KEEP_BOTH if that is not possible.
  MERGE,
  /// Both sides are left as they are until the user resolves the conflict.
  MANUAL
}
