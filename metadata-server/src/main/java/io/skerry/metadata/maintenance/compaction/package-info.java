/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.maintenance.compaction;

import org.jspecify.annotations.NullMarked;
