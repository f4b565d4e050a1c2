/// Rules for the life cycle of chunks: allocation, write quorum and inline checks, file keys, shard
/// availability and deletion.
@NullMarked
package io.skerry.metadata.rules.chunk;

import org.jspecify.annotations.NullMarked;
