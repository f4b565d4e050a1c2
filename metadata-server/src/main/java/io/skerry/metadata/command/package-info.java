/// Defines {@link io.skerry.metadata.command.Command}, the interface of all metadata mutations. The
/// subpackages contain one record per command, grouped by topic; `batch` executes them.
@NullMarked
package io.skerry.metadata.command;

import org.jspecify.annotations.NullMarked;
