/// The file commands. Names and flags follow coreutils where it differs from `hdfs dfs`.
@NullMarked
package io.skerry.cli.file;

import org.jspecify.annotations.NullMarked;
