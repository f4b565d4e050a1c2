/// What a client knows about the primaries and mirror partners of its namespaces, and the rules by
/// which it accepts a handover (ADR 0053). Start at [KnownLocations].
@NullMarked
package io.skerry.client.internal.location;

import org.jspecify.annotations.NullMarked;
