/// Data placement: forms placement groups, assigns new chunks to them, and plans repair and
/// rebalancing. All planners are pure and deterministic: the same nodes and seed give the same
/// result on every machine. Start with {@link io.skerry.metadata.placement.Placement}.
@NullMarked
package io.skerry.metadata.placement;

import org.jspecify.annotations.NullMarked;
