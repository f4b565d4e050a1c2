/// Assigns fragmented file ranges to workers for compaction.
@NullMarked
package io.skerry.metadata.maintenance.compaction;

import org.jspecify.annotations.NullMarked;
