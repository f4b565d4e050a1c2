/// Rows of client sessions and what they own: allocations, request outcomes, locks and write
/// delegations.
@NullMarked
package io.skerry.metadata.model.session;

import org.jspecify.annotations.NullMarked;
