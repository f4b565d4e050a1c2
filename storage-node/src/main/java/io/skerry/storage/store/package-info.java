/// Chunk storage on RocksDB, with one database per data directory. No other package depends on
/// RocksDB.
///
/// Small chunks go through the write-ahead log with group commit. Larger (bulk) chunks are each
/// written as an SST file and ingested by moving it. They use separate column families (`blocks`
/// and `bulk-N`), so compacting small chunks never rewrites large ones. A chunk exists once its row
/// in `chunks` is written, which always happens last and is synced. Start with {@link
/// io.skerry.storage.store.DataDirectory}.
@NullMarked
package io.skerry.storage.store;

import org.jspecify.annotations.NullMarked;
