package io.skerry.transfer.store;

import java.util.Set;

/// Who else can reach the entries of a directory tree.
///
/// @param shared whether the directory is in a share
/// @param linkedFiles the paths of the files in the tree that have a share link of their own
public record Audience(boolean shared, Set<String> linkedFiles) {
  public static final Audience NONE = new Audience(false, Set.of());
}
