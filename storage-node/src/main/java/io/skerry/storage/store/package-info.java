/// Chunk storage on RocksDB, with one database per data directory. No other package depends on
/// RocksDB.
///
/// Blocks are appended to segments: SST files that many chunks share and that RocksDB ingests
/// without rewriting them. A chunk exists once its row in `chunks` is written, which always happens
/// last and is synced. Start with {@link io.skerry.storage.store.DataDirectory}.
@NullMarked
package io.skerry.storage.store;

import org.jspecify.annotations.NullMarked;
