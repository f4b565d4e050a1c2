/// Rules for mapping file ranges to chunks: committing, searching, cloning and removing extents,
/// accounting for holes, and selecting ranges for compaction.
@NullMarked
package io.skerry.metadata.rules.extent;

import org.jspecify.annotations.NullMarked;
