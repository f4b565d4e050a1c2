/// Schedules erasure coding and transcoding on workers, and removes stripes that are no longer
/// used.
@NullMarked
package io.skerry.metadata.maintenance.erasure;

import org.jspecify.annotations.NullMarked;
