/// Decides which packs workers write and check, returns chunks to storage nodes, and deletes packs
/// (ADR 0048). Start with `PackScheduler`.
@NullMarked
package io.skerry.metadata.maintenance.tiering;

import org.jspecify.annotations.NullMarked;
