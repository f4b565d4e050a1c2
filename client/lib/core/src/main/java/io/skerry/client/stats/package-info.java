/// Snapshots of the transfer and cache counters of a client.
@NullMarked
package io.skerry.client.stats;

import org.jspecify.annotations.NullMarked;
