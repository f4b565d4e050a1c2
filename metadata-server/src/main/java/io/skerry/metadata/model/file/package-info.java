/// Rows of the file tree: inodes, directory entries, extents, attributes, and inodes that have no
/// name. Start with `Inode`.
@NullMarked
package io.skerry.metadata.model.file;

import org.jspecify.annotations.NullMarked;
