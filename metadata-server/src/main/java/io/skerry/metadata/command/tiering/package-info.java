/// Commands that record packs, and move chunks between storage nodes and external stores (ADR
/// 0048). The leader submits them, and each rechecks its conditions.
@NullMarked
package io.skerry.metadata.command.tiering;

import org.jspecify.annotations.NullMarked;
