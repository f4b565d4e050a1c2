/// Rows of chunks, their placement groups, repair and garbage collection, and the indexes derived
/// from them. Start with `Chunk`.
@NullMarked
package io.skerry.metadata.model.chunk;

import org.jspecify.annotations.NullMarked;
