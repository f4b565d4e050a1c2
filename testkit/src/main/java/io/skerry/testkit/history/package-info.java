/// Linearizability checking: histories of concurrent operations, sequential models of files and
/// directories, and the checker. Start with {@code Linearizability}.
@NullMarked
package io.skerry.testkit.history;

import org.jspecify.annotations.NullMarked;
