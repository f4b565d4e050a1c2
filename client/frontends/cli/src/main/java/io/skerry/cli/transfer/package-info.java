/// The `put`, `get` and `cp` commands. Traversal threads walk the source, a bounded pool copies the
/// files, and directory modes and times are set last.
@NullMarked
package io.skerry.cli.transfer;

import org.jspecify.annotations.NullMarked;
