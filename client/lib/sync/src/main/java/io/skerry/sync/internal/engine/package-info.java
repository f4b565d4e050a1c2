/// Scans two endpoints, executes the planned steps and records what both sides agree on.
@NullMarked
package io.skerry.sync.internal.engine;

import org.jspecify.annotations.NullMarked;
