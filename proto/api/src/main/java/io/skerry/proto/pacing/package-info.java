/// Delays between retries, and limits on bandwidth, for all modules.
@NullMarked
package io.skerry.proto.pacing;

import org.jspecify.annotations.NullMarked;
