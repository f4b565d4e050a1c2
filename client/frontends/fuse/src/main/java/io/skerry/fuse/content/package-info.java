/// The data path of open files: per-file state shared by all handles, write buffering, write-back
/// and read-ahead.
@NullMarked
package io.skerry.fuse.content;

import org.jspecify.annotations.NullMarked;
