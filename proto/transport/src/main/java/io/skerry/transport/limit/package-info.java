/// Tracks a server's authenticated connections and limits the resources that users hold through
/// them (ADR 0014).
@NullMarked
package io.skerry.transport.limit;

import org.jspecify.annotations.NullMarked;
