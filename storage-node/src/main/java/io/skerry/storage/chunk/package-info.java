/// The storage node's domain types and rules, independent of gRPC, RocksDB, threads and clocks.
/// {@link io.skerry.storage.chunk.IncomingChunkValidator} validates uploads, {@link
/// io.skerry.storage.chunk.Membership} checks capabilities, and {@link
/// io.skerry.storage.chunk.ChunkStore} is the interface that the `store` package implements. Start
/// reading here.
@NullMarked
package io.skerry.storage.chunk;

import org.jspecify.annotations.NullMarked;
