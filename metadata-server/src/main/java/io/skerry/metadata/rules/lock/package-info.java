/// Rules for advisory file locks: conflicts, splitting and merging of ranges, limits and fencing
/// tokens.
@NullMarked
package io.skerry.metadata.rules.lock;

import org.jspecify.annotations.NullMarked;
