/// Clocks, backoff and background executors.
@NullMarked
package io.skerry.client.internal.time;

import org.jspecify.annotations.NullMarked;
