/// The read path: positional reads, read-ahead and reconstruction from erasure-coded shards. Start
/// at [ContentReader].
@NullMarked
package io.skerry.client.internal.read;

import org.jspecify.annotations.NullMarked;
