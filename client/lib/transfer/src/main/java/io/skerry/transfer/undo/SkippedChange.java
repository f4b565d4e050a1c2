package io.skerry.transfer.undo;

import io.skerry.proto.types.Labeled;

/// An entry that an [Undo] leaves as it is, wholly or in part.
///
/// @param detail for [Reason#CHANGED_LATER], the user if known; for [Reason#REFUSED], the error
public record SkippedChange(String path, Reason reason, String detail) {
  /// Why a change is not reversed.
  public enum Reason implements Labeled {
    /// A change that is not selected followed it.
    CHANGED_LATER,
    /// Another entry has the earlier name.
    NAME_IN_USE,
    /// The directory has entries that are to stay.
    NOT_EMPTY,
    /// No file version, trash entry or snapshot that the caller may read has the earlier state.
    NO_COPY,
    /// The entry was moved from or to a directory that the caller cannot list.
    OUT_OF_SIGHT,
    /// The owner, mode, ACLs or shares changed, which an undo never reverses.
    PERMISSIONS,
    /// The server refused the step.
    REFUSED;

    @Override
    public String toString() {
      return label();
    }
  }

  /// Returns the reason as a phrase for users.
  public String explanation() {
    return switch (reason) {
      case CHANGED_LATER ->
          detail.isEmpty() ? "it has changed since" : detail + " changed it later";
      case NAME_IN_USE -> "its earlier name is in use";
      case NOT_EMPTY -> "it contains entries that stay";
      case NO_COPY -> "no version, trash entry or snapshot that you may read has its earlier state";
      case OUT_OF_SIGHT -> "it was moved from or to a directory that you cannot list";
      case PERMISSIONS -> "changes of permissions are not undone";
      case REFUSED -> detail;
    };
  }
}
