/// Drives repair, draining and rebalancing. The root group leader changes placement group
/// membership, and data group leaders send the resulting fetch and delete tasks to storage nodes.
@NullMarked
package io.skerry.metadata.maintenance.repair;

import org.jspecify.annotations.NullMarked;
