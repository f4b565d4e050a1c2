package io.skerry.client.admin;

import java.util.List;

/// What deleting a namespace would destroy, and what prevents it. Immutable.
///
/// @param id distinguishes the namespace from earlier and later ones of the same name
/// @param inodes number of files and directories, including those in the trash
/// @param bytes logical size of those files
/// @param versions number of earlier file versions
/// @param isEmpty whether it has no files, unfinished uploads, trash, snapshots or versions
/// @param obstacles reasons why even a recursive deletion would be refused, for display
public record NamespaceContents(
    String name,
    int id,
    long inodes,
    long bytes,
    long snapshots,
    long versions,
    boolean hasTrash,
    boolean isEmpty,
    List<String> obstacles) {
  /// Copies the list.
  public NamespaceContents {
    obstacles = List.copyOf(obstacles);
  }
}
