/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.command.compaction;

import org.jspecify.annotations.NullMarked;
