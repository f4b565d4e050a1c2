package io.skerry.metadata.command;

/// The kind of change that a [ClientCommand] makes.
public enum Effect {
  /// Records only what a reader needs, such as a shared lock.
  READ,
  /// Gives up something that the caller holds, such as a lock or its access token. A caller that
  /// has lost write access must still be able to do this, so every token scope permits it.
  CLEANUP,
  /// Reserves chunks or keys for a later file change. It needs the same access as that change, but
  /// leaves a mirror replica at its recovery point.
  ALLOCATION,
  /// Changes files or prepares to. A mirror replica accepts it only from the holder of the fence.
  FILE_CHANGE,
  /// Needs write access but leaves the visible files as they are, such as taking a snapshot. Both
  /// sides of a mirror link accept it, from users and from the mirror service.
  AUXILIARY_CHANGE,
  /// Changes the cluster or what each side of a mirror link manages for itself: existing snapshots,
  /// file versions, the trash, quotas and the link. The command or its handler checks the caller's
  /// role.
  ADMINISTRATION;

  /// Returns whether a read-only token or role must be refused.
  public boolean needsWriteAccess() {
    return switch (this) {
      case READ, CLEANUP -> false;
      case ALLOCATION, FILE_CHANGE, AUXILIARY_CHANGE, ADMINISTRATION -> true;
    };
  }

  /// Returns whether the namespace's mirror links must permit the caller to write files.
  public boolean writesFiles() {
    return switch (this) {
      case ALLOCATION, FILE_CHANGE -> true;
      case READ, CLEANUP, AUXILIARY_CHANGE, ADMINISTRATION -> false;
    };
  }
}
