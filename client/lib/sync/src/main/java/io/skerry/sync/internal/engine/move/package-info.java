/// Delays deletions and overwrites until content that may have been moved has arrived.
@NullMarked
package io.skerry.sync.internal.engine.move;

import org.jspecify.annotations.NullMarked;
