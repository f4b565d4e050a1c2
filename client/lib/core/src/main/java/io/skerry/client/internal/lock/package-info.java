/// Acquires, awaits and releases advisory file locks.
@NullMarked
package io.skerry.client.internal.lock;

import org.jspecify.annotations.NullMarked;
