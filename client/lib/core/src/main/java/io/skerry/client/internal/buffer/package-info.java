/// Bounds the memory for file data in flight.
@NullMarked
package io.skerry.client.internal.buffer;

import org.jspecify.annotations.NullMarked;
