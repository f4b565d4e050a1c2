/// Directory quota accounting and enforcement, and early trash eviction under quota pressure.
@NullMarked
package io.skerry.metadata.rules.quota;

import org.jspecify.annotations.NullMarked;
