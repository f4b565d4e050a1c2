/// Read-only operations: pure functions over one snapshot of the state. Queries on behalf of a
/// caller check permissions on the resolved path. Start with {@link
/// io.skerry.metadata.query.Lookup}.
@NullMarked
package io.skerry.metadata.query;

import org.jspecify.annotations.NullMarked;
