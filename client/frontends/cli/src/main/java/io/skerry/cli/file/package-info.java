/// The file commands. Names and flags follow coreutils where it differs from `hdfs dfs`.
/// `PathCommand` provides the shared loop over path arguments and its error handling.
@NullMarked
package io.skerry.cli.file;

import org.jspecify.annotations.NullMarked;
