/// The metadata cache, kept coherent by delegations, and follower reads. Start at [Delegations].
@NullMarked
package io.skerry.client.internal.cache;

import org.jspecify.annotations.NullMarked;
