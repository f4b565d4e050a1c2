/// Routes each mirrored namespace to the cluster that is its primary (ADR 0053). Start at
/// [FollowingClient].
@NullMarked
package io.skerry.client.internal.follow;

import org.jspecify.annotations.NullMarked;
