/// Mirrors the kernel's view of the mount: node IDs, their names and lookup counts, and page cache
/// state.
@NullMarked
package io.skerry.fuse.tree;

import org.jspecify.annotations.NullMarked;
