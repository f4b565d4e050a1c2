/// Recursive operations within a cluster: moves, permission changes and restores from the trash.
/// Their memory use does not grow with the size of a tree by more than a few bytes for each entry.
@NullMarked
package io.skerry.transfer.tree;

import org.jspecify.annotations.NullMarked;
