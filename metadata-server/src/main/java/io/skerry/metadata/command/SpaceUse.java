package io.skerry.metadata.command;

/// How a [ClientCommand] affects the free space of the metadata servers.
public enum SpaceUse {
  /// Only deletes, releases or revokes something. Accepted when the disk is full.
  FREES,
  /// Adds one of a limited number of rows with which a user signs in. Accepted when the disk is
  /// full, so that the user can free space.
  SIGNS_IN,
  /// May add or enlarge rows. When the disk is full, accepted only as administration by an
  /// administrator.
  USES,
  /// Creates a metadata group. Never accepted when the disk is full, because a server exits if it
  /// cannot open a group.
  ADDS_GROUP
}
